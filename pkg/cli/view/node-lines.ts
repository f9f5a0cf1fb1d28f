/** The progress lines that a manually started node prints. */
import type { NodeId } from '../../core/ids.ts';
import type { Json } from '../../core/json.ts';
import type { Fact } from '../../core/process.ts';
import { count } from '../../core/wording.ts';
import { truncate } from '../../experiment/view/text.ts';
import { printable } from './printable.ts';

const VALUE_CHARACTERS_MAX = 48;

/** Formats an event as a progress line. Returns undefined for events that only the checks use. */
export function nodeLine(id: NodeId, fact: Fact): string | undefined {
  const value = valueText(fact['value']);
  const round = valueText(fact['round']);
  switch (fact.kind) {
    case 'round':
      return round === '0'
        ? `${id} started with value ${value}`
        : `${id} has value ${value} in round ${round}`;
    case 'decide':
    case 'decided':
      return `${id} decided ${value}${'round' in fact ? `, its value from round ${round}` : ''}`;
    case 'averaged':
      return `${id} finished with estimate ${value}`;
    case 'exhausted':
      return `${id} gave up after ${round} rounds`;
    case 'publish':
      return `${id} started rumor ${valueText(fact['id'])}`;
    case 'deliver':
      return `${id} received rumor ${valueText(fact['id'])} from ${valueText(fact['from'])}`;
    case 'crash':
      return `${id} is crashing as planned after sending ${count(Number(fact['afterSends']), 'message')}`;
    default:
      return undefined;
  }
}

function valueText(value: Json | undefined): string {
  const text = printable(typeof value === 'string' ? value : JSON.stringify(value ?? null));
  return truncate(text, VALUE_CHARACTERS_MAX);
}
