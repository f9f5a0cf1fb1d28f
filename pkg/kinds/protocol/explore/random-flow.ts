/**
 * Traces random floats through a bundle's source to show that they only affect timer durations. Sampling isn't enough,
 * because it would miss a branch that's taken 1% of the time. The analysis relies on the bundler's formatting, and is
 * conservative: it fails if a random float reaches any unrecognized statement.
 */

/** A variable or function whose value depends on a random float, and the range of lines where it's in scope. */
interface Source {
  readonly name: string;
  readonly from: number;
  readonly to: number;
  /** Whether the name can be accessed as `owner.name`, which is true for methods but not for variables. */
  readonly isMember: boolean;
}

const STRINGS = /"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|^\s*\/\/.*/gm;
const ASSIGNMENT = /(?<![=!<>])=(?![=>])|`/;
const BRANCH = /\?(?!\.)|&&|\|\|/;

/** These patterns match `const name = value;`, `name: value,`, and `return value;`. */
const VARIABLE = /^\s*(?:const|let|var) ([\w$]+) = (.*);$/;
const ARROW_MEMBER = /^\s*([\w$]+)(?::| =) (\([^()]*\) => .*?)[,;]?$/;
const RETURN = /^\s*return (.*);$/;
const FUNCTION_HEAD =
  /^\s*(?:(function|const|let|var) |static )?([\w$]+)(?::| =)? ?\([^()]*\)(?: =>)? \{$/;

export function usesRandomOnlyForTimers(code: string): boolean {
  const lines = code.replaceAll(STRINGS, '""').split('\n');
  const sources: Source[] = [{ name: 'random', from: 0, to: lines.length, isMember: true }];
  const definitions = new Set<number>();
  for (const source of sources) {
    const name = source.name.replaceAll('$', '\\$');
    const use = new RegExp(`(?<![\\w$])${source.isMember ? '' : '(?<![^.]\\.)'}${name}(?![\\w$])`);
    for (let index = source.from; index < source.to; index++) {
      const line = lines[index] ?? '';
      if (!use.test(line) || definitions.has(index)) continue;
      const isPure = (expression: string): boolean => hasNoEffects(expression, sources);
      const timer = splitTimerCall(line);
      if (timer !== undefined && !use.test(timer.rest) && isPure(timer.length)) continue;
      const defined = definitionAt(lines, index);
      if (defined === undefined || !isPure(defined.value)) return false;
      definitions.add(index).add(defined.line);
      sources.push(defined.source);
    }
  }
  return true;
}

/** Whether the random floats in an expression affect nothing but the expression's value. */
function hasNoEffects(expression: string, sources: readonly Source[]): boolean {
  const body = expression.replace(/^(?:\([^()]*\) => )+/, '');
  const isSource = (word: string): boolean => sources.some(({ name }) => name === word);
  const calls = [...body.matchAll(/(Math\.)?([\w$]+|[)\]])(?:\?\.)?\((?=([^()]*\))?)/g)].filter(
    ([, math]) => math === undefined,
  );
  const isPassedOn = calls.some(([, , , args]) => args?.split(/[^\w$]+/).some(isSource) ?? true);
  // These side effects matter only if the expression branches, because a random condition could then skip them.
  const hasOtherEffects =
    /\+\+|--|\bdelete\b/.test(body) || calls.some(([, , callee = '']) => !isSource(callee));
  return !ASSIGNMENT.test(body) && !isPassedOn && !(hasOtherEffects && BRANCH.test(body));
}

/** Separates the first argument of `after` from the rest of its line. */
function splitTimerCall(
  line: string,
): { readonly length: string; readonly rest: string } | undefined {
  const call = /\bafter\(/.exec(line);
  if (call === null) return undefined;
  const start = call.index + call[0].length;
  let depth = 0;
  for (let end = start; end < line.length; end++) {
    const char = line.charAt(end);
    if (depth === 0 && ',)'.includes(char))
      return { length: line.slice(start, end), rest: line.slice(0, start) + line.slice(end) };
    depth += Number('([{'.includes(char)) - Number(')]}'.includes(char));
  }
  return undefined;
}

/** Finds the variable that a line declares. For a `return` line, finds the enclosing function instead. */
function definitionAt(
  lines: readonly string[],
  index: number,
): { readonly source: Source; readonly value: string; readonly line: number } | undefined {
  const line = lines[index] ?? '';
  const depth = indentOf(line);
  const blockStart = lines.findLastIndex((other, i) => i < index && indentOf(other) < depth);
  const blockEnd = lines.findIndex((other, i) => i > index && indentOf(other) < depth);
  const everywhere = { from: 0, to: lines.length };
  const [, variable, initial = ''] = VARIABLE.exec(line) ?? [];
  if (variable !== undefined) {
    const isLocal = blockEnd >= 0 && !/^\s*var /.test(line);
    const scope = isLocal ? { from: blockStart + 1, to: blockEnd } : everywhere;
    return { source: { name: variable, ...scope, isMember: false }, value: initial, line: index };
  }
  const [, member, arrow = ''] = ARROW_MEMBER.exec(line) ?? [];
  if (member !== undefined)
    return { source: { name: member, ...everywhere, isMember: true }, value: arrow, line: index };
  const [, value] = RETURN.exec(line) ?? [];
  const [, keyword, name] = FUNCTION_HEAD.exec(lines[blockStart] ?? '') ?? [];
  if (value === undefined || name === undefined || /^(?:if|for|while|switch|catch)$/.test(name))
    return undefined;
  return {
    source: { name, ...everywhere, isMember: keyword === undefined },
    value,
    line: blockStart,
  };
}

function indentOf(line: string): number {
  const indent = line.search(/[^\s"]/);
  return indent < 0 ? Infinity : line.search(/\S/);
}
