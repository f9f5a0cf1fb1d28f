/**
 * Finds what would make a module's invariants unreliable on live states. This reads their source, because the step
 * that shows it may be as rare as the bug.
 */
import { propertiesOf } from '../../../core/json.ts';
import { memoizeWeakly } from '../../../core/memoize.ts';
import { definitionOf, isWritten, propertyReadBy } from '../../../syntax/bindings.ts';
import { definitionsWith, sourceOf } from '../../../syntax/functions.ts';
import { Syntax, isWithin, keyOf, type SyntaxNode, type Variable } from '../../../syntax/syntax.ts';
import { Realm } from '../../../user-code/sandbox/realm.ts';
import { NamedValues } from '../../../user-code/states/named-values.ts';
import { userFunctionsOf } from '../checks/user-checks.ts';

const REARRANGING_METHOD = /^(?:sort|reverse|pop|shift|splice)$/;
const ADDING_METHOD = /^(?:set|add|push|unshift)$/;
const NEW_VALUE = /^(?:Array|Call|New)Expression$/;
const READING_PARTS = /^(?:MemberExpression|SpreadElement|ForOfStatement|ForInStatement)$/;

export class InvariantSource {
  /** The name of a symbol, object, or class of the module that an invariant may compare with part of a state. */
  readonly comparedValue: string | undefined;
  /** Whether an invariant may rearrange a list in a state, or use a variable that changes. */
  readonly needsCopies: boolean;
  readonly #syntax: Syntax;
  readonly #values: NamedValues;

  static readonly #ofRealm = memoizeWeakly((realm: Realm) => new InvariantSource(realm));

  static of(code: string): InvariantSource {
    return InvariantSource.#ofRealm(Realm.of(code));
  }

  private constructor(realm: Realm) {
    const [syntax, instance] = [Syntax.of(realm.code), realm.instantiate()];
    this.#syntax = syntax;
    this.#values = new NamedValues(instance);
    const { names, packaged, generated } = instance;
    const own = new Set(names.filter((name) => !packaged.has(name) && !generated.has(name)));
    const isOwn = ({ name, isTopLevel }: Variable): boolean => !isTopLevel || own.has(name);
    const parts = reachableParts(syntax, isOwn);
    this.comparedValue = parts
      .flatMap((part) =>
        outerVariablesIn(syntax, part)
          .filter((it) => it.isTopLevel && isOwn(it))
          .flatMap(({ name, reads }) =>
            reads
              .filter((read) => isWithin(read, part))
              .map((read) => this.#comparedIn(read, name)),
          ),
      )
      .find((name) => name !== undefined);
    const outer = parts.flatMap((part) => outerVariablesIn(syntax, part));
    this.needsCopies =
      outer.some((it) => it.isReassigned && isOwn(it)) ||
      syntax
        .all('MemberExpression')
        .filter((member) => parts.some((part) => isWithin(member, part)))
        .some((member) => this.#modifies(member, member.object));
  }

  /** Follows the expression that reads the value called `name`, to see whether any identity matters. */
  #comparedIn(read: SyntaxNode, name: string): string | undefined {
    const [value, use] = [this.#values.get(name), this.#syntax.parentOf(read)];
    if (value === undefined || use === undefined) return undefined;
    if (typeof value === 'symbol') return Symbol.keyFor(value) === undefined ? name : undefined;
    const key = keyOf(use);
    if (
      use.type === 'MemberExpression' &&
      key !== undefined &&
      Object.hasOwn(propertiesOf(value), key)
    )
      return this.#comparedIn(use, `${name}.${key}`);
    if (key === 'invariants' || 'superClass' in use || ('callee' in use && use.callee === read))
      return undefined;
    if (this.#readsParts(use)) {
      const isLookup =
        this.#syntax.parentOf(use)?.type === 'MemberExpression' && use.type === 'MemberExpression';
      return isLookup ? undefined : this.#dataIn(name);
    }
    const isHelper =
      typeof value === 'function' && this.#values.get(`${name}.prototype`) === undefined;
    return isHelper && use.type !== 'BinaryExpression' && use.type !== 'SwitchCase'
      ? undefined
      : name;
  }

  #readsParts(use: SyntaxNode): boolean {
    if (use.type === 'VariableDeclarator') return use.id.type !== 'Identifier';
    if (use.type === 'BinaryExpression') return use.operator === 'in';
    if (use.type !== 'CallExpression') return READING_PARTS.test(use.type);
    const callee = propertyReadBy(this.#syntax, use.callee);
    return callee?.global !== undefined && callee.key !== 'is';
  }

  /** Names an object or symbol inside the value called `owner`. */
  #dataIn(owner: string): string | undefined {
    const { names, prototypes } = this.#values;
    return [...names].find(
      ([value, name]) =>
        typeof value !== 'function' &&
        !prototypes.has(value) &&
        (name.startsWith(`${owner}.`) || name.startsWith(`${owner}[`)),
    )?.[1];
  }

  #modifies(member: SyntaxNode, object: SyntaxNode): boolean {
    const syntax = this.#syntax;
    const use = syntax.parentOf(member);
    const method =
      use?.type === 'CallExpression' && use.callee === member ? (keyOf(member) ?? '') : '';
    if (REARRANGING_METHOD.test(method))
      // Each invariant gets its own copy of `nodes` and `living`.
      return (
        !NEW_VALUE.test(definitionOf(syntax, object).type) &&
        !/^(?:nodes|living)$/.test(syntax.textOf(object))
      );
    if (!ADDING_METHOD.test(method) && !isWritten(syntax, member)) return false;
    let root = object;
    while (root.type === 'MemberExpression') root = root.object;
    return syntax.variableOf(root)?.isTopLevel === true;
  }
}

/** Returns the invariants, and the declarations that they use directly or indirectly. */
function reachableParts(
  syntax: Syntax,
  isOwn: (variable: Variable) => boolean,
): readonly SyntaxNode[] {
  const parts = new Set<SyntaxNode>([
    ...syntax.all('Property').filter((property) => keyOf(property) === 'invariants'),
    ...userFunctionsOf(syntax.code).invariants.flatMap(([, holds]) =>
      definitionsWith(syntax, sourceOf(holds)),
    ),
  ]);
  for (const part of parts)
    for (const { declaration, isParameter } of outerVariablesIn(syntax, part).filter(isOwn)) {
      const declared = declaration && syntax.parentOf(declaration);
      if (declared !== undefined && !isParameter) parts.add(declared);
    }
  return [...parts];
}

function outerVariablesIn(syntax: Syntax, part: SyntaxNode): readonly Variable[] {
  const variables = new Set(syntax.namesIn(part).flatMap((name) => syntax.variableOf(name) ?? []));
  return [...variables].filter(
    ({ declaration }) => declaration !== undefined && !isWithin(declaration, part),
  );
}
