/** Explains a value that names a known choice, such as a graph, but is written in the wrong one of its setting's forms. */
import { isMapping } from '../experiment/schema/problem.ts';
import { choiceMeant } from './advice.ts';
import { childSchemas, discriminatorValues, type SchemaNode } from './schema.ts';
import { alternativesOf } from './settings.ts';

export function formAdvice(value: unknown, schemas: readonly SchemaNode[]): string | undefined {
  const forms = schemas.flatMap(alternativesOf);
  const mappingFor = (word: unknown): string | undefined =>
    forms.flatMap((form) => {
      const kinds = childSchemas(form, 'kind');
      const [kind] = discriminatorValues(kinds);
      if (
        kind === undefined ||
        typeof word !== 'string' ||
        kind !== (choiceMeant(word, kinds) ?? word)
      )
        return [];
      return `{${form.required?.map((key) => `${key}: ${key === 'kind' ? kind : '...'}`).join(', ')}}`;
    })[0];
  if (!isMapping(value)) {
    const mapping = mappingFor(value);
    return mapping && `It needs parameters, so write ${mapping}.`;
  }
  for (const [key, word] of Object.entries(value)) {
    const isOwnKey = forms.some((form) => childSchemas(form, key).length > 0);
    if (typeof word !== 'string' || (isOwnKey && key !== 'kind')) continue;
    const mapping = mappingFor(word);
    if (mapping !== undefined)
      return isOwnKey ? undefined : `The key is kind, not ${key}. Write ${mapping}.`;
    if (forms.some((form) => form.enum?.includes(word)))
      return `${word} takes no parameters, so write just ${word}, without braces.`;
  }
  return undefined;
}
