/** Builds the experiment file's JSON Schema for editors. Repeated definitions are shared through `$ref`. */
import * as z from 'zod';
import { experimentSchema } from '../../pkg/config/schema.ts';
import { isRecord } from '../../pkg/core/json.ts';

export function editorSchema(): z.core.JSONSchema.BaseSchema {
  const schema = z.toJSONSchema(experimentSchema, {
    io: 'input',
    target: 'draft-7',
    reused: 'ref',
  });
  return JSON.parse(
    JSON.stringify(schema, (key, value) =>
      isSummary(key, value) ? undefined : withoutSiblingsOfRef(value),
    ),
  );
}

/**
 * Identifies our custom annotations, which only the manual and help messages use. We strip them because strict
 * validators reject keywords that aren't part of JSON Schema.
 */
function isSummary(key: string, value: unknown): boolean {
  return ['summary', 'keywords', 'example', 'defaultText'].includes(key) && typeof value === 'string';
}

/**
 * Wraps a `$ref` in `allOf` if it has sibling keys, such as `description`, because JSON Schema draft 7 would otherwise
 * ignore those keys.
 */
function withoutSiblingsOfRef(value: unknown): unknown {
  if (!isRecord(value) || !('$ref' in value) || Object.keys(value).length === 1) return value;
  const { $ref, ...rest } = value;
  return { ...rest, allOf: [{ $ref }] };
}
