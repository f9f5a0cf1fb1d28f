/** Generates the tables in `docs/reference/protocols.md` from the TSDoc of `Protocol` and `Node`. */
import { invariant } from '../../pkg/core/errors.ts';
import { read } from '../support/repository.ts';
import { withSections } from './sections.ts';

interface Member {
  readonly name: string;
  /** The parameter names of a method, or undefined for a property. */
  readonly parameters: readonly string[] | undefined;
  /** The first paragraph of the member's doc comment. Later paragraphs are left out of the manual. */
  readonly summary: string;
}

export function protocolsMarkdown(page: string): string {
  const source = read('pkg/user-code/index.ts');
  // List only the methods. Properties such as `checks` are covered in the page's prose instead of in a generated table.
  const handlers = membersOf(source, 'Protocol').filter(
    ({ parameters }) => parameters !== undefined,
  );
  return withSections(page, {
    handlers: table('Handler', handlers),
    node: table('Member', membersOf(source, 'Node')),
  });
}

/** Returns the members of an interface, with only the first overload of each method. */
export function membersOf(source: string, type: string): readonly Member[] {
  const body = new RegExp(String.raw`^export interface ${type}\b.*\n([^]*?)^\}`, 'm').exec(
    source,
  )?.[1];
  invariant(body !== undefined, `${type} must be declared as an interface`);
  const member =
    /^(?: {2}\/\*\*([^]*?)\*\/\n)? {2}(?:readonly )?(\w+)\??(?:<\w+>)?(?:\(([^)]*)\))?:/gm;
  return [...body.matchAll(member)]
    .filter(([, , name], index, all) => name !== all[index - 1]?.[2])
    .map(([, comment, name = '', parameters]) => {
      invariant(comment !== undefined, `${type}.${name} must have a comment`);
      const [paragraph = ''] = comment.split(/\n *\*\n/);
      return {
        name,
        parameters: parameters === undefined ? undefined : parameterNames(parameters),
        summary: paragraph.replaceAll(/\s*\n *\*? */g, ' ').trim(),
      };
    });
}

function parameterNames(parameters: string): readonly string[] {
  return parameters.match(/(?<=^\s*|,\s+)[.\w]+(?=\??:)/g) ?? [];
}

function table(heading: string, members: readonly Member[]): string {
  const rows = members.map(({ name, parameters, summary }) => {
    const call = parameters === undefined ? '' : `(${parameters.join(', ')})`;
    return `| \`${name}${call}\` | ${summary} |`;
  });
  return [`| ${heading} | Description |`, '|---|---|', ...rows].join('\n');
}
