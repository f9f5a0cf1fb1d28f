/** Minifies source code, or wraps its lines the way a formatter would. */
import { transformSync, type TransformOptions } from 'esbuild';
import { chooseOne } from './choose.ts';
import type { Change } from './subject.ts';
import { applyEdits, insert, nodesIn, parseModule } from './syntax.ts';

const FORMATS: readonly (readonly [string, (source: string) => string])[] = [
  ['minified everything', printWith({ minify: true })],
  ['minified the syntax', printWith({ minifySyntax: true })],
  ['removed the whitespace', printWith({ minifyWhitespace: true })],
  ['wrapped lines at 30 columns', printWith({ lineLimit: 30 })],
  ['put each argument on its own line', wrapArguments],
  ['used tabs and CRLF', (source) => source.replaceAll(/^ +/gm, '\t').replaceAll('\n', '\r\n')],
];

export const reformat: Change = ({ source, experiment }, random) => {
  if (source === undefined) return undefined;
  const [description, format] = chooseOne(random, FORMATS);
  return { experiment, source: format(source), description };
};

function printWith(options: TransformOptions): (source: string) => string {
  return (source) => transformSync(source, { format: 'esm', charset: 'utf8', ...options }).code;
}

function wrapArguments(source: string): string {
  const edits = nodesIn(parseModule(source))
    .filter((node) => node.type === 'CallExpression')
    .flatMap((call) => [...call.arguments.map(({ start }) => start), call.end - 1])
    .map((at) => insert(at, '\n'));
  return applyEdits(source, edits);
}
