/** Settings that vary together are one axis of a sweep, so a figure shows only one of them. */
import { axesOf } from '../../config/combinations.ts';
import { groupBy } from '../../core/maps.ts';
import type { SweepReport } from '../../lab/sweep/report.ts';
import { UsageError } from '../command.ts';
import { type PlottedField, formatSetting, labelsIn } from './swept-fields.ts';

/**
 * Keeps one field from each group: the one that the user chose, or else the first. If its values don't tell the group's
 * rows apart, it's labeled with the values of the whole group.
 */
export function oneFieldPerGroup(
  { config, cells }: SweepReport,
  fields: readonly PlottedField[],
  chosen: readonly (PlottedField | undefined)[],
): readonly PlottedField[] {
  const keys = new Map(axesOf(config).map(({ name, key }) => [name, key]));
  return [...groupBy(fields, ({ path }) => keys.get(path) ?? path).values()].map((group) => {
    const [field = group[0], other] = group.filter((member) => chosen.includes(member));
    if (other !== undefined)
      throw new UsageError(
        `--x and --curves must be independent, but ${field.path} and ${other.path} vary together.`,
      );
    const { numberOf: _, unit: _unit, ...words } = field;
    const combined: PlottedField = {
      ...words,
      name: 'settings',
      omitsPrefix: true,
      labelOf: (cell) =>
        group.map((member) => formatSetting(member, member.labelOf(cell))).join(', '),
    };
    return labelsIn(cells, field).length === labelsIn(cells, combined).length ? field : combined;
  });
}
