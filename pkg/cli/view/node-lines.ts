/** What a node that was started by hand says about itself. */
import type { NodeId } from '../../core/ids.ts';
import type { Json } from '../../core/json.ts';
import type { Fact } from '../../core/process.ts';
import { count } from '../../core/wording.ts';
import { truncate } from '../../experiment/view/text.ts';
import { printable } from './printable.ts';

const VALUE_CHARACTERS_MAX = 48;

/** @returns undefined for facts that only checks need. */
export function nodeLine(id: NodeId, fact: Fact): string | undefined {
  const value = valueText(fact['value']);
  const round = valueText(fact['round']);
  switch (fact.kind) {
    case 'round':
      return round === '0' ? `${id} starts with ${value}` : `${id} has ${value} in round ${round}`;
    case 'decide':
    case 'decided':
      return `${id} decided ${value}`;
    case 'averaged':
      return `${id} ends with the estimate ${value}`;
    case 'exhausted':
      return `${id} gave up after ${round} rounds`;
    case 'publish':
      return `${id} began rumor ${valueText(fact['id'])}`;
    case 'deliver':
      return `${id} heard rumor ${valueText(fact['id'])} from ${valueText(fact['from'])}`;
    case 'crash':
      return `${id} crashes now, as planned, after sending ${count(Number(fact['afterSends']), 'message')}`;
    default:
      return undefined;
  }
}

function valueText(value: Json | undefined): string {
  const text = printable(typeof value === 'string' ? value : JSON.stringify(value ?? null));
  return truncate(text, VALUE_CHARACTERS_MAX);
}
