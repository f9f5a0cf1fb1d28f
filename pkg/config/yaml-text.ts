/** Writes an experiment as YAML that reads back with the same meaning, and without new warnings. */
import { Document, isPair, isScalar, visit } from 'yaml';

export function experimentDocument(experiment: object): Document {
  const document = new Document(experiment, { aliasDuplicateObjects: false });
  visit(document, {
    Scalar: (key, scalar, ancestors) => {
      if (typeof scalar.value !== 'string') return;
      const setting = ancestors.findLast(isPair)?.key;
      const isInput =
        isScalar(setting) && (setting.value === 'inputs' || setting.value === 'input');
      if (key === 'key' ? scalar.value === '<<' : isInput) scalar.type = 'QUOTE_DOUBLE';
    },
  });
  return document;
}
