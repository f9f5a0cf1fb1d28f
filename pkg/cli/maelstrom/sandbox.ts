/**
 * Loads a user's node program so that it can run in virtual time. Each simulated process evaluates the program in a new
 * realm, so processes don't share variables.
 */
import { basename, dirname } from 'node:path';
import { readFileSync, realpathSync } from 'node:fs';
import { LabError, errorText } from '../../core/errors.ts';
import { bundleAsScript } from '../../experiment/user-code/bundle.ts';
import type { runNode } from '../../maelstrom/index.ts';
import { builtInProgram } from '../../maelstrom/own-program.ts';
import type { ProcessEnvironment, VirtualProcess } from '../../maelstrom/virtual-nodes.ts';
import { packageFile } from '../../runtime/files.ts';
import { Realm } from '../../user-code/sandbox/realm.ts';
import { UsageError } from '../shell/command.ts';
import { NODE_LIBRARY, START_DATE_MS, installNodeGlobals } from './sandbox-globals.ts';

export interface Sandbox {
  /**
   * @param onCrash Called on an uncaught exception or unhandled rejection, either of which would kill a real process.
   * @throws {LabError} `ERR_BIN` if the program can't run in virtual time.
   */
  readonly spawn: (
    surroundings: ProcessEnvironment,
    onCrash: (error: string) => void,
  ) => VirtualProcess;
  /** @throws {LabError} `ERR_BIN` if the program used an unsupported API, even if it caught the error. */
  readonly assertFit: () => void;
}

/** @throws {LabError} `ERR_BIN` if the program isn't JavaScript or TypeScript, or can't be bundled. */
export function sandboxOf(bin: string, args: readonly string[]): Sandbox {
  if (dirname(bin) === dirname(realpathSync(packageFile('#cmd/glomers/echo.js'))))
    return builtInSandbox(bin, args);
  const code = bundled(bin);
  const reportRejections = rejectionReporter(bin);
  let refusal: LabError | undefined;
  const assertFit = (): void => {
    if (refusal !== undefined) throw refusal;
  };
  const spawn: Sandbox['spawn'] = (surroundings, onCrash) => {
    const { now, random, log } = surroundings;
    const realm = Realm.forProgram(code);
    const located = (error: unknown, text?: string): string => {
      const { text: message, where } = realm.describe(error);
      return `${text ?? message}${where === undefined ? '' : ` (${where})`}`;
    };
    const environment = {
      now: 0,
      get date(): number {
        return START_DATE_MS + now();
      },
      random: () => random.float(),
      log,
      onRejection: (error: unknown) => onCrash(located(error)),
    };
    const calls: Parameters<typeof runNode>[] = [];
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion
    const global = installNodeGlobals(realm.builtIn('globalThis') as typeof globalThis, {
      ...surroundings,
      argv: ['node', bin, ...args],
      runNode: (...call) => void calls.push(call),
      refuse(what, advice) {
        const error = new Error(`${what} isn't available in virtual time`);
        refusal ??= unsupportedProgramError(bin, `it uses ${located(error, what)}. ${advice}`);
        throw error;
      },
    });
    try {
      realm.run(environment, () => realm.load());
    } catch (error) {
      throw refusal ?? unsupportedProgramError(bin, `it threw ${located(error)} while loading`);
    }
    const [program, options] = calls[0] ?? [];
    if (program === undefined)
      throw (
        refusal ??
        unsupportedProgramError(
          bin,
          `it doesn't call runNode from '${NODE_LIBRARY}' when it's loaded (the simulator imports it, so a guard such as import.meta.main is false)`,
        )
      );
    return {
      program,
      seed: options?.seed ?? random.fork('seed').uint32(),
      incarnation: Math.floor(environment.date) + surroundings.incarnation,
      Promise: global.Promise,
      onClockRead: now,
      adopt: global.structuredClone,
      run(step) {
        try {
          realm.run(environment, step);
        } catch (error) {
          environment.onRejection(error);
        }
        if (realm.hasPromises) reportRejections();
      },
    };
  };
  return { spawn, assertFit };
}

/**
 * Returns a function that forces Node.js to report unhandled rejections before a later step can handle them, because a
 * real process would exit at that point. Yielding to the event loop after each step would also work, but it's very
 * slow, because the timeout that guards against infinite loops would have to be set up again after every yield.
 * @throws {LabError} `ERR_BIN` if this version of Node.js has removed the deprecated function that we rely on.
 */
function rejectionReporter(bin: string): () => void {
  const drain: unknown = Reflect.get(process, '_tickCallback');
  if (typeof drain === 'function') return () => Reflect.apply(drain, process, []);
  const reason = `Node.js ${process.version} lacks process._tickCallback, which is needed to detect unhandled rejections`;
  throw unsupportedProgramError(bin, reason);
}

function unsupportedProgramError(bin: string, reason: string): LabError {
  return new LabError(
    'ERR_BIN',
    `${basename(bin)} can't run in virtual time: ${reason}. To test it with real processes, omit --engine sim.`,
  );
}

function bundled(bin: string): string {
  const requirement = `it must be a JavaScript or TypeScript program that uses runNode from '${NODE_LIBRARY}'`;
  if (!/\.[cm]?[jt]s$/i.test(bin)) throw unsupportedProgramError(bin, requirement);
  try {
    return bundleAsScript(bin, [NODE_LIBRARY]);
  } catch (error) {
    const reason = errorText(error).replaceAll(
      /Top-level await is.*/g,
      "top-level await isn't supported. Move it into an async function",
    );
    throw unsupportedProgramError(
      bin,
      readFileSync(bin, 'utf8').includes('runNode') ? reason : requirement,
    );
  }
}

/** Loads a built-in solution. These solutions have no module-level state, so they don't need a separate realm. */
function builtInSandbox(bin: string, args: readonly string[]): Sandbox {
  try {
    const { program } = builtInProgram(basename(bin, '.js'), args);
    return { spawn: () => ({ program, run: (step) => step() }), assertFit: () => undefined };
  } catch (error) {
    throw new UsageError(`${basename(bin)}: ${errorText(error)}`);
  }
}
