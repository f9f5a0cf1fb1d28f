/** Formats an experiment as minimal YAML by omitting settings that have their default values. */
import { isScalar, visit } from 'yaml';
import { validate } from '../../config/validate.ts';
import { experimentDocument } from '../../config/yaml-text.ts';
import { kindOf } from '../../kinds/kind-lookup.ts';
import type { ExperimentConfig } from '../../experiment/experiment.ts';
import { type UnknownRecord, isRecord, propertiesOf } from '../../core/json.ts';
import { withDependentDefaults } from '../../config/dependent-defaults.ts';

/** The configuration sections that all experiment kinds share. Each can be omitted partly or entirely. */
const COMMON_SECTIONS = ['network', 'trace', 'faults', 'master', 'security'] as const;

/**
 * Returns the shortest equivalent YAML, or the full YAML if the experiment is invalid. The seed, the engine, and the
 * kind's essential settings are always included, because readers need to see them even if they're the defaults.
 */
export function minimalYaml(config: ExperimentConfig): string {
  const canonical = canonicalForm(config);
  const { sections, search } = kindOf(config);
  let data: UnknownRecord = { ...config };
  const attempt = (candidate: UnknownRecord): void => {
    // Loading the file applies the defaults that depend on other settings, which can differ from the schema's.
    const master = { overtime: config.master.overtime, ...propertiesOf(candidate['master']) };
    const forms = [{ ...candidate, master }, withDependentDefaults(candidate)].map(canonicalForm);
    if (canonical !== undefined && forms.every((form) => form === canonical)) data = candidate;
  };
  for (const name of ['nodes', ...sections, ...COMMON_SECTIONS]) {
    attempt(without(data, name));
    const section = data[name];
    if (Array.isArray(section)) {
      // Try omitting each node's address, because it's often the default.
      const brief = section.map((entry: unknown) =>
        isRecord(entry) ? without(entry, 'ip', 'port') : entry,
      );
      attempt({ ...data, [name]: brief });
    }
    if (!isRecord(section)) continue;
    for (const key of Object.keys(section)) {
      if (search.essentialFields.includes(`${name}.${key}`)) continue;
      const now = data[name];
      if (isRecord(now)) attempt({ ...data, [name]: without(now, key) });
    }
  }
  const document = experimentDocument(data);
  visit(document, {
    Seq: (_, list) => {
      list.flow = list.items.every(isScalar);
    },
  });
  return document.toString({ lineWidth: 100, flowCollectionPadding: false });
}

/** Returns a canonical string for comparing experiments, or undefined if the experiment is invalid. */
function canonicalForm(data: unknown): string | undefined {
  const { experiment } = validate(data);
  return experiment === undefined ? undefined : JSON.stringify(experiment);
}

function without(mapping: UnknownRecord, ...keys: string[]): UnknownRecord {
  return Object.fromEntries(Object.entries(mapping).filter(([key]) => !keys.includes(key)));
}
