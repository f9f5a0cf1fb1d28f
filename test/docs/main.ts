/** `npm run docs`: regenerates what is generated: from the schema of the experiment file, and from registries. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { adversariesMarkdown, measurementsMarkdown } from './adversaries/docs.ts';
import { allRows } from './adversaries/matrix.ts';
import { apiMarkdown } from './api.ts';
import { cliMarkdown } from './cli.ts';
import { configMarkdown } from './config.ts';
import { editorSchema } from './schema.ts';
import { theoryImages } from './theory/images.ts';
import { theoryMarkdown } from './theory/page.ts';
import { challengeDocuments } from './challenges.ts';

/** From dist/test/docs/ to the top level. */
const DOCS = new URL('../../../docs/', import.meta.url);
const IMAGES = new URL('images/', DOCS);
const THEORY = new URL('theory.md', DOCS);

mkdirSync(IMAGES, { recursive: true });
writeFileSync(new URL('config.md', DOCS), configMarkdown());
writeFileSync(new URL('adversaries.md', DOCS), adversariesMarkdown());
writeFileSync(new URL('adversary-measurements.md', DOCS), measurementsMarkdown(await allRows()));
writeFileSync(new URL('cli.md', DOCS), cliMarkdown());
writeFileSync(new URL('api.md', DOCS), apiMarkdown());
// Only editors read it.
writeFileSync(new URL('config.schema.json', DOCS), `${JSON.stringify(editorSchema())}\n`);
writeFileSync(THEORY, theoryMarkdown(readFileSync(THEORY, 'utf8')));
for (const [name, svg] of Object.entries(await theoryImages())) {
  writeFileSync(new URL(name, IMAGES), `${svg}\n`);
}
const challenges = await challengeDocuments(readFileSync(new URL('challenges.md', DOCS), 'utf8'));
for (const [path, text] of challenges) writeFileSync(new URL(`../${path}`, DOCS), text);
