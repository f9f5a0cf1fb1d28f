/** The types of fields in requests and replies, for validation and for `maelstrom doc`. */
import { isJsonObject, Double, isInteger, jsonText, type BigJson } from '../../json.ts';

export interface FieldType {
  /** The name of the type in the documentation, such as `[any, ...]`. */
  readonly text: string;
  /** Returns what is wrong with a value, as a sentence without its subject; undefined if the value is valid. */
  readonly validate: (value: BigJson) => string | undefined;
}

export const anyField: FieldType = { text: 'any', validate: () => undefined };

export const integerField: FieldType = {
  text: 'integer',
  validate: (value) => {
    if (isInteger(value)) return undefined;
    const remedy = value instanceof Double ? '; write it without a fraction' : '';
    return `is no integer: ${fieldText(value)}${remedy}`;
  },
};

export const textField: FieldType = {
  text: 'text',
  validate: (value) => (typeof value === 'string' ? undefined : `is no text: ${fieldText(value)}`),
};

/** A list. null counts as an empty list, as some languages write it that way. */
export function listField(item: FieldType): FieldType {
  return {
    text: `[${item.text}, ...]`,
    validate: (value) => {
      if (value === null) return undefined;
      if (!Array.isArray(value)) return `is no list: ${fieldText(value)}`;
      // Lists of any values are not checked one by one, as the results of reads may be long.
      return item === anyField ? undefined : firstProblem(value.entries(), item);
    },
  };
}

/** A list of exactly these types. */
export function tupleField(...items: readonly FieldType[]): FieldType {
  return {
    text: `[${items.map((item) => item.text).join(', ')}]`,
    validate: (value) => {
      if (!Array.isArray(value) || value.length !== items.length) {
        return `is no list of ${items.length}: ${fieldText(value)}`;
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
      if (!isJsonObject(value)) return `is no object: ${fieldText(value)}`;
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

/** A value as text, shortened if it is long. */
export function fieldText(value: BigJson | undefined): string {
  const whole = jsonText(value) ?? 'nothing';
  return whole.length > FIELD_CHARACTERS_MAX ? `${whole.slice(0, FIELD_CHARACTERS_MAX)}...` : whole;
}
