/** Field types for requests and responses. They're used for validation and by `maelstrom doc`. */
import { isJsonObject, Double, isInteger, jsonText, type BigJson } from '../../json.ts';

export interface FieldType {
  /** The type's name in the documentation, such as `[any, ...]`. */
  readonly text: string;
  /** Returns undefined if the value is valid. Otherwise, returns a phrase to print after the field's name. */
  readonly validate: (value: BigJson) => string | undefined;
}

export const anyField: FieldType = { text: 'any', validate: () => undefined };

export const integerField: FieldType = {
  text: 'integer',
  validate: (value) => {
    if (isInteger(value)) return undefined;
    const remedy = value instanceof Double ? '. Encode it without a decimal point.' : '';
    return `must be an integer, but got ${fieldText(value)}${remedy}`;
  },
};

export const textField: FieldType = {
  text: 'string',
  validate: (value) =>
    typeof value === 'string' ? undefined : `must be a string, but got ${fieldText(value)}`,
};

/** A list field. It also accepts null, because some languages encode an empty list as null. */
export function listField(item: FieldType): FieldType {
  return {
    text: `[${item.text}, ...]`,
    validate: (value) => {
      if (value === null) return undefined;
      if (!Array.isArray(value)) return `must be a list, but got ${fieldText(value)}`;
      // Read results can be long, so skip the per-item check when any value is allowed.
      return item === anyField ? undefined : firstProblem(value.entries(), item);
    },
  };
}

/** A fixed-length list whose items have the given types. */
export function tupleField(...items: readonly FieldType[]): FieldType {
  return {
    text: `[${items.map((item) => item.text).join(', ')}]`,
    validate: (value) => {
      if (!Array.isArray(value) || value.length !== items.length) {
        return `must be a list of ${items.length} items, but got ${fieldText(value)}`;
      }
      const found = items.map((item, i) => firstProblem([[String(i), value[i]]], item));
      return found.find((problem) => problem !== undefined);
    },
  };
}

/** An object whose values all have the same type. */
export function mapField(item: FieldType): FieldType {
  return {
    text: `{key: ${item.text}, ...}`,
    validate: (value) => {
      if (!isJsonObject(value)) return `must be an object, but got ${fieldText(value)}`;
      return firstProblem(Object.entries(value), item);
    },
  };
}

function firstProblem(
  entries: Iterable<readonly [string | number, BigJson]>,
  item: FieldType,
): string | undefined {
  for (const [key, value] of entries) {
    const problem = item.validate(value);
    if (problem !== undefined) return `at ${key} ${problem}`;
  }
  return undefined;
}

const FIELD_CHARACTERS_MAX = 80;

/** Formats a value as JSON, truncating it if it's long. */
export function fieldText(value: BigJson | undefined): string {
  const whole = jsonText(value) ?? 'nothing';
  return whole.length > FIELD_CHARACTERS_MAX ? `${whole.slice(0, FIELD_CHARACTERS_MAX)}...` : whole;
}
