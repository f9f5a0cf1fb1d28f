/** Gives a report's messages the times of the steps that sent and received them, which the report rounds. */
import { groupBy } from '../../core/maps.ts';
import { pairMessages } from '../../experiment/view/paired-messages.ts';
import { roundPageMs } from '../../experiment/view/time-axis.ts';
import type { MessagesFigure } from '../../report/page.ts';
import type { TraceRecord } from '../../trace/record.ts';
import { recordedMs } from '../../trace/recorder.ts';

const rounded = (ms: number | null): number | null => ms && roundPageMs(recordedMs(ms));

/** @param timed The trace, with the times of the steps. */
export function withStepTimes(
  figure: MessagesFigure,
  timed: readonly TraceRecord[],
): MessagesFigure {
  const { nodes, messages } = figure;
  const byRoundedTimes = groupBy(
    pairMessages(timed, { fromMs: 0, max: Infinity }).shown.toReversed(),
    ({ from, to, sentMs, receivedMs }) => [from, to, rounded(sentMs), rounded(receivedMs)].join(),
  );
  const exact = messages.sentMs.map((sentMs, i) => {
    const ends = [messages.from[i], messages.to[i]].map((node = 0) => nodes[node]?.id);
    const receivedMs = messages.receivedMs[i] ?? null;
    return (
      byRoundedTimes.get([...ends, sentMs, receivedMs].join())?.pop() ?? { sentMs, receivedMs }
    );
  });
  return {
    ...figure,
    messages: {
      ...messages,
      sentMs: exact.map(({ sentMs }) => sentMs),
      receivedMs: exact.map(({ receivedMs }) => receivedMs),
    },
  };
}
