import { readFileSync } from 'node:fs';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { allSettings } from '../../pkg/config/settings.ts';
import { settingHelp } from '../../pkg/cli/view/setting-help.ts';
import { experimentFileMarkdown } from '../docs/config.ts';
import { editorSchema } from '../docs/schema.ts';

const PAGE = readFileSync('docs/reference/experiment-file.md', 'utf8');

/** Returns the text between a heading and the next one. */
function sectionOf(page: string, heading: string): string {
  return page.split(/^#+ /m).find((part) => part.startsWith(`${heading}\n`)) ?? '';
}

function rowOf(section: string, name: string): string | undefined {
  return section.split('\n').find((line) => line.startsWith(`| \`${name}\``));
}

function mentions(text: string, key: string): boolean {
  return (text.match(/`[^`\n]+`/g) ?? []).some((span) => span.split(/\W+/).includes(key));
}

/**
 * Whether a setting has its own heading or table row, or is mentioned in the section or row that describes its parent.
 */
function isDocumented(page: string, name: string): boolean {
  if (sectionOf(page, `\`${name}\``) !== '') return true;
  const steps = name.replaceAll(/\[\]|\.\*/g, '').split('.');
  const key = steps.at(-1) ?? '';
  if (steps.length === 1)
    return name.includes('*') || rowOf(sectionOf(page, 'Top level'), name) !== undefined;
  const parent = name.slice(0, -key.length - 1);
  const isOfFile = steps.some((_, length) =>
    allSettings().has(`${steps.slice(0, length).join('.')}.delimiter`),
  );
  if (isOfFile && mentions(sectionOf(page, 'Data files'), key)) return true;
  if (parent.includes('.topology')) return mentions(sectionOf(page, 'Topologies'), key);
  const depth = sectionOf(page, `\`${steps.slice(0, 2).join('.')}\``) === '' ? 1 : 2;
  const section = sectionOf(page, `\`${steps.slice(0, depth).join('.')}\``);
  const path = steps.slice(depth);
  // The keys of list entries and ranges have no table rows, so look for them anywhere in the section's text.
  if (path.length === 1 && /\[\]|\*/.test(name)) return mentions(section, key);
  if (rowOf(section, path.join('.')) !== undefined || section.includes(`\n| \`${path.join('.')}.`))
    return true;
  return path.some((_, length) =>
    mentions(rowOf(section, path.slice(0, length).join('.')) ?? '', key),
  );
}

function missingFrom(page: string): readonly string[] {
  return [...allSettings().keys()].filter((name) => !isDocumented(page, name));
}

describe('the experiment file reference', () => {
  it('is up to date (npm run docs)', () => {
    expect(PAGE).to.equal(experimentFileMarkdown(PAGE));
  });

  it('covers every setting', () => {
    expect(missingFrom(PAGE)).to.deep.equal([]);
  });

  for (const [text, name] of [
    ['| `joinMs`', 'master.joinMs'],
    ['`awayMs`', 'faults.random.churn.awayMs'],
    ['`whenDecided`', 'faults.schedule[].whenDecided'],
    ['`rewire`', 'gossip.topology.rewire'],
    ['`firstCell`', 'nodes.inputs.firstCell'],
  ] as const) {
    it(`fails the completeness check when ${name} is removed from it`, () => {
      expect(missingFrom(PAGE.replaceAll(text, ''))).to.include(name);
    });
  }

  it('ends every row of its settings tables with a descriptive sentence', () => {
    const rows = PAGE.match(/^\| `[^✓\n]*$/gm) ?? [];
    expect(rows).to.have.length.above(100);
    for (const row of rows) expect(row).to.match(/\| [^|]*\w{3}[^|]*\. \|$/);
  });

  it('marks the settings that apply only to some kinds of experiments', () => {
    const network = sectionOf(PAGE, '`network`');
    expect(rowOf(network, 'roundMs')).to.include('Only for agreement and vectors');
    expect(rowOf(sectionOf(PAGE, '`faults`'), 'crash.ladder')).to.include('†');
    expect(rowOf(network, 'ordered')).to.include('Not for agreement');
    expect(rowOf(network, 'loss')).not.to.match(/[†‡]|(?:Only|Not) for/);
    expect(rowOf(sectionOf(PAGE, 'Top level'), 'forMs')).to.include('Only for gossip');
  });

  it('lists its sections in the same order as an experiment file', () => {
    const sections = [...PAGE.matchAll(/^## `(\w+)`$/gm)].map(([, name]) => name);
    expect(sections.join(' ')).to.equal(
      'nodes agreement gossip membership averaging broadcast vectors clocks protocol ' +
        'network trace faults master security fromFiles sweep',
    );
  });

  it('has links that are relative to its own folder', () => {
    expect(PAGE)
      .to.include('](algorithms.md#models)')
      .and.include('](../guides/sweeps.md)')
      .and.include('](#inputs)');
    expect(PAGE).not.to.match(/\]\((?:reference|guides)\//);
  });

  it('shows setting summaries, which the editor schema and help text omit', () => {
    expect(JSON.stringify(editorSchema())).not.to.include('"summary":');
    expect(PAGE).to.include('The extra delay.');
    expect(settingHelp('faults.scheduler.holdMs', 1000)).not.to.include('The extra delay.');
  });
});

describe('docs/config.schema.json', () => {
  it('is up to date (npm run docs)', () => {
    const written: unknown = JSON.parse(readFileSync('docs/config.schema.json', 'utf8'));
    expect(written).to.deep.equal(editorSchema());
  });
});
