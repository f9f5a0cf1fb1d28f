/** `--open`: opens a file in the user's default browser. */
import { spawn, spawnSync } from 'node:child_process';
import { errorText } from '../../core/errors.ts';

const EXPLORER = 'explorer.exe';

/** The programs that open a file with its default application. */
const OPENERS: Partial<Record<NodeJS.Platform, string>> = { darwin: 'open', win32: EXPLORER };
const DEFAULT_OPENER = 'xdg-open';

/** If the opener hasn't failed within this time, we assume that it worked. It may run until the browser exits. */
const OPENER_TIMEOUT_MS = 2000;

/** Launches the browser in the background, without a shell. If the launch fails, returns the reason. */
export async function openInBrowser(
  path: string,
  platform: NodeJS.Platform = process.platform,
): Promise<string | undefined> {
  const failure = await openWith(OPENERS[platform] ?? DEFAULT_OPENER, path);
  if (failure === undefined || process.env['WSL_DISTRO_NAME'] === undefined) return failure;
  // WSL usually has no browser of its own, so use the one in Windows.
  const { status, stdout } = spawnSync('wslpath', ['-w', path], {
    encoding: 'utf8',
    timeout: OPENER_TIMEOUT_MS,
  });
  return status === 0 ? openWith(EXPLORER, stdout.trimEnd()) : "wslpath couldn't convert the path";
}

function openWith(opener: string, path: string): Promise<string | undefined> {
  return new Promise((resolve) => {
    const child = spawn(opener, [path], { detached: true, stdio: 'ignore' });
    const timer = setTimeout(() => resolve(undefined), OPENER_TIMEOUT_MS);
    const end = (reason: string | undefined): void => {
      clearTimeout(timer);
      resolve(reason);
    };
    child.once('error', (error) => end(errorText(error)));
    child.once('exit', (code) => {
      // Ignore the exit code on Windows, because Explorer always exits with 1.
      const failed = code !== 0 && opener !== EXPLORER;
      end(failed ? `${opener} exited with code ${code}` : undefined);
    });
    child.unref();
  });
}
