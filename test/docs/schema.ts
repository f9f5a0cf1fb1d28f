/** The JSON schema of an experiment file for editors; what stands in several places is written once. */
import * as z from 'zod';
import { experimentSchema } from '../../pkg/config/schema.ts';

export function editorSchema(): z.core.JSONSchema.BaseSchema {
  return z.toJSONSchema(experimentSchema, { io: 'input', target: 'draft-7', reused: 'ref' });
}
