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

/** These are only for the manual and for advice. They aren't JSON Schema keywords, so strict validators reject them. */
function isSummary(key: string, value: unknown): boolean {
  return ['summary', 'keywords', 'example'].includes(key) && typeof value === 'string';
}

/** Draft 7 ignores everything beside `$ref`, including descriptions, so this moves such a reference into `allOf`. */
function withoutSiblingsOfRef(value: unknown): unknown {
  if (!isRecord(value) || !('$ref' in value) || Object.keys(value).length === 1) return value;
  const { $ref, ...rest } = value;
  return { ...rest, allOf: [{ $ref }] };
}
