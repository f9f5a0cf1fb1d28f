/**
 * Makes a module report its hidden variables: closure variables, `#private` fields, and the `this` of arrow functions.
 * Every scope that runs while the module loads hands over a getter for each one, so there's nothing to search for.
 * Loading is deterministic, so a name such as `<items>[0]` (the first `items`) means the same in every copy.
 */
import { isRecord } from '../../core/json.ts';
import { isWithin, keyOf, type Edit, type Syntax, type SyntaxNode } from '../../syntax/syntax.ts';
import { arrowsUsingThis, PROBE, reportRead } from './module-rewriter.ts';
import { isInChai } from './chai.ts';

export interface HiddenVariable {
  readonly name: string;
  /** Tells apart declarations that have the same name. */
  readonly site: string;
  /** Where the variable is in the bundle. Undefined for the arguments of `bind`. */
  readonly offset: number | undefined;
  readonly read: () => unknown;
  /** The object that has a private field. */
  readonly owner: object | undefined;
}

/** Returns `items` for `<items>[0]`, and for `store.get<items>` in a trace from version 0.4 or earlier. */
export function hiddenKeyOf(name: string): string | undefined {
  return /<([^<>]+)>(?:\[\d+\])?$/.exec(name)?.[1];
}

/** Describes a changed variable the way that its author would, for example `this.count` for `<this>[0].count`. */
export function variableText(name: string): string {
  if (hiddenKeyOf(name) === 'bound') return 'an argument of bind()';
  return (
    hiddenKeyOf(name) ??
    name.replace(/^<([^>]+)>\[\d+\]/, '$1').replace(/^(?:\w+_)?default\./, 'this.')
  );
}

/** Whether we can watch and trap each of an object's fields separately, which leaves its other fields readable. */
export function hasSeparateFields(value: unknown): value is object {
  return (
    isRecord(value) &&
    Object.prototype.toString.call(value) === '[object Object]' &&
    !Object.isSealed(value)
  );
}

/** Returns the edits that expose every hidden variable, and that report reads of the `trapped` ones. */
export function hiddenVariableEdits(syntax: Syntax, trapped: readonly string[]): readonly Edit[] {
  const keys = new Set(trapped.map(hiddenKeyOf));
  const trusted = trustedCode(syntax);
  const isWatched = (node: SyntaxNode): boolean =>
    !isInChai(syntax, node) && !trusted.some((it) => isWithin(node, it));
  const captured = syntax.variables
    .filter(({ isCaptured, isTopLevel, scope }) => isCaptured && !isTopLevel && isWatched(scope))
    .map((it) => ({ ...it, site: `${it.name} ${it.scope.start}` }));
  const exposures = [
    ...captured.flatMap(({ name, site, scope, declaration }) =>
      onEntry(scope, expose(site, declaration ?? scope, name)),
    ),
    ...arrowsUsingThis(syntax)
      .filter(isWatched)
      .flatMap((arrow) => around(arrow, `(${expose('this', arrow, 'this')}, `, ')')),
    ...syntax.all('PropertyDefinition').flatMap((field): Edit[] => {
      if (field.key.type !== 'PrivateIdentifier' || !isWatched(field)) return [];
      const key = `#${field.key.name}`;
      const extra = `${key}$${PROBE} = void ${expose(key, field, `this.${key}, this`)};`;
      return [[field.start, field.start, field.static ? `static ${extra}` : extra]];
    }),
  ];
  const traps = [
    ...syntax
      .all('MemberExpression')
      .filter((it) => it.property.type === 'PrivateIdentifier' && keys.has(keyOf(it)))
      .flatMap((it) => around(it.object, `(${PROBE}.onRead("${keyOf(it)}", (`, ')))')),
    ...(keys.has('this') ? syntax.all('ThisExpression') : []).flatMap((it) =>
      around(it, `(${PROBE}.onRead("this", `, '))'),
    ),
    ...captured
      .filter(({ name }) => keys.has(name))
      .flatMap(({ reads, site }) => reads.flatMap((read) => reportRead(syntax, read, site))),
  ];
  return [...exposures, ...traps];
}

/** `expose` is undefined after the module has loaded, so a handler doesn't even create the getter. */
function expose(site: string, { start }: SyntaxNode, value: string): string {
  return `${PROBE}.expose?.("${site}", ${start}, () => ${value})`;
}

function around({ start, end }: SyntaxNode, before: string, after: string): readonly Edit[] {
  return [
    [start, start, before],
    [end, end, after],
  ];
}

/** Evaluates an expression whenever a function, block, or loop iteration starts. */
export function onEntry(scope: SyntaxNode, code: string): readonly Edit[] {
  const before = (first: SyntaxNode | undefined): Edit[] =>
    first ? [[first.start, first.start, `${code};`]] : [];
  if (scope.type === 'SwitchStatement')
    return scope.cases.flatMap((it) => before(it.consequent[0]));
  if (scope.type === 'StaticBlock') return before(scope.body[0]);
  const body: SyntaxNode = scope.type === 'BlockStatement' ? scope : Reflect.get(scope, 'body');
  if (body.type === 'ClassBody') return [];
  if (body.type === 'BlockStatement') return [[body.start + 1, body.start + 1, `${code};`]];
  return body.type.endsWith('Statement')
    ? around(body, `{${code};`, '}')
    : around(body, `(${code}, `, ')');
}

/** The bundler's re-exports have no state. CommonJS packages such as lodash have caches that checks may read. */
function trustedCode(syntax: Syntax): readonly SyntaxNode[] {
  return [
    ...syntax.all('VariableDeclarator').filter(({ id }) => syntax.textOf(id) === '__copyProps'),
    ...syntax.all('Property').filter((it) => it.method && keyOf(it)?.includes('node_modules/')),
  ];
}
