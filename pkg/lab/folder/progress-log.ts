/** Chooses which of a run's events go in the master's and the nodes' logs. The trace has all of them. */
import { MASTER } from '../../core/ids.ts';
import type { Fact } from '../../core/process.ts';
import type { RunEvent } from '../../experiment/run-event.ts';
import { type Log, logEntry } from '../../runtime/log.ts';
import type { RunFolder } from './run-folder.ts';

/** After this many rounds, we log only every hundredth, because a node's writes to its log are synchronous. */
const ALL_ROUNDS_UP_TO = 100;

/** The log event for each of the master's records that has one. */
const MASTER_EVENTS: Readonly<Record<string, string>> = {
  gone: 'node crashed',
  back: 'node restarted',
  joined: 'node joined late',
  fault: 'fault',
  stop: 'nodes told to decide',
  spared: 'random crash canceled',
};

/** Logs a node's rounds, decision, and planned crash. */
export function logProgress(log: Log, fact: Fact): void {
  if (fact.kind === 'crash') log('info', 'crash', { afterSends: fact['afterSends'] });
  const isLoggedRound = fact.kind === 'round' && isLogged(Number(fact['round']));
  if (isLoggedRound || fact.kind === 'decide')
    log('info', fact.kind, { round: fact['round'], value: fact['value'] });
}

const isLogged = (round: number): boolean => round < ALL_ROUNDS_UP_TO || round % 100 === 0;

/** Logs the run's phases, and the crashes and restarts that the master sees. */
export function logRunEvent(event: RunEvent, log: Log, folder: RunFolder | undefined): void {
  if (event.kind !== 'record') {
    const { kind, ...fields } = event;
    log('info', kind, fields);
  } else if (event.record.node === MASTER) {
    const { kind, node: _node, seq: _seq, ...fields } = event.record;
    if (MASTER_EVENTS[kind] !== undefined) log('info', MASTER_EVENTS[kind], fields);
    // A process that's killed can't log its own crash.
    if (kind === 'gone' && typeof fields['id'] === 'string')
      folder?.log(fields['id'], logEntry(MASTER, 'info', 'node crashed', fields));
  }
}
