/** Gives a test four separate hosts. `test-bed.sh` describes them, and how they're isolated from this machine. */
import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join, resolve } from 'node:path';
import { expect } from 'chai';
import { it } from 'mocha';
import { until } from '../processes/lab-process.ts';
import { REPO_ROOT } from '../repository.ts';

export type Host = 'alpha' | 'beta' | 'gamma' | 'delta';
export type IpVersions = '4' | '6' | '46';

const SCRIPT = join(REPO_ROOT, 'test/support/hosts/test-bed.sh');
const FIXTURES = join(REPO_ROOT, 'test/fixtures/hosts');
/** Set `TEST_BUILD` to another built clone to see how it behaves. */
const BUILD = resolve(process.env['TEST_BUILD'] ?? REPO_ROOT);
const NAMESPACES = ['--net', '--mount', '--uts', '--pid', '--mount-proc', '--kill-child'];

const INSTALL =
  'sudo apt-get install faketime iproute2 nftables openssh-server procps python3-seccomp vde-switch vde-wirefilter';
const PROBE = `type faketime ip nft sshd pgrep vde_switch wirefilter && /usr/bin/python3 -c 'import seccomp' && unshare ${NAMESPACES.join(' ')} true`;
const isAvailable =
  process.platform === 'linux' &&
  process.getuid?.() === 0 &&
  spawnSync('bash', ['-c', PROBE]).status === 0;
if (!isAvailable)
  console.warn(
    `Skipping the tests on separate hosts. They need Linux, root with permission to create namespaces, and these packages:\n  ${INSTALL}`,
  );

export class HostProcess {
  /** Both stdout and stderr. */
  output = '';
  readonly exitCode: Promise<number | null>;
  readonly child: ChildProcess;
  #hasEnded = false;

  constructor(file: string, args: readonly string[]) {
    this.child = spawn(file, args);
    for (const stream of [this.child.stdout, this.child.stderr])
      stream!.on('data', (text) => (this.output += text));
    this.exitCode = once(this.child, 'close').then(([code]) => {
      this.#hasEnded = true;
      return code;
    });
  }

  /** Waits for some output, after the first `from` characters. */
  async prints(pattern: RegExp, from = 0): Promise<void> {
    // After a timeout, the assertion below gives the more useful message.
    await until('output', () => this.#hasEnded || pattern.test(this.output.slice(from))).catch(
      () => undefined,
    );
    expect(this.output.slice(from), this.output).to.match(pattern);
  }

  /** @returns the output. */
  async exits(code = 0): Promise<string> {
    expect(await this.exitCode, this.output).to.equal(code);
    return this.output;
  }
}

export class TestBed {
  readonly #switch: HostProcess;

  constructor(networkSwitch: HostProcess) {
    this.#switch = networkSwitch;
  }

  /** Starts a shell command in the user's home folder. */
  on(host: Host, command: string): HostProcess {
    return this.#call('as_user', host, command);
  }

  asRoot(host: Host, command: string): Promise<string> {
    return this.#call('as_root', host, 'sh', '-ec', command).exits();
  }

  /** Repeats a command until it succeeds. The test bed's lifetime limits the wait. */
  async waitFor(host: Host, command: string): Promise<void> {
    await this.on(host, `until ${command}; do sleep 0.1; done`).exits();
  }

  async apply(change: 'power_off' | 'boot' | 'unplug' | 'plug_in', host: Host): Promise<void> {
    await this.#call(change, host).exits();
  }

  async lose(host: Host, percent: number): Promise<void> {
    await this.#call('lose', host, `${percent}`).exits();
  }

  async delay(host: Host, oneWayMs: number): Promise<void> {
    await this.#call('delay', host, `${oneWayMs}`).exits();
    await this.waitFor(host === 'alpha' ? 'beta' : 'alpha', `ssh ${host} true`);
  }

  #call(...args: readonly string[]): HostProcess {
    const { pid } = this.#switch.child;
    const namespaces = [
      `--target=${pid}`,
      '--net',
      '--mount',
      '--uts',
      `--pid=/proc/${pid}/ns/pid_for_children`,
    ];
    return new HostProcess('nsenter', [...namespaces, 'bash', SCRIPT, ...args]);
  }
}

/** Declares a test that gets new hosts. */
export function onHosts(
  title: string,
  test: (bed: TestBed) => Promise<void>,
  versions: IpVersions = '4',
): void {
  (isAvailable ? it : it.skip)(title, async () => {
    const start = ['bash', SCRIPT, 'start', versions, BUILD, FIXTURES, process.execPath];
    const networkSwitch = new HostProcess('unshare', [...NAMESPACES, ...start]);
    try {
      await networkSwitch.prints(/^ready$/m);
      await test(new TestBed(networkSwitch));
    } finally {
      networkSwitch.child.stdin!.end();
      await networkSwitch.exitCode;
    }
  });
}
