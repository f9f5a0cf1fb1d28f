/** Extracts commands, links, paths, and tables from the documentation. */
import { filesBelow, read } from './repository.ts';

/** The paths of all documentation pages. */
export const DOCUMENTS: readonly string[] = [
  'README.md',
  'CONTRIBUTING.md',
  'CHANGELOG.md',
  'examples/README.md',
  ...filesBelow('docs').filter((path) => path.endsWith('.md')),
];

/** A command that appears in a document. */
export interface DocumentedCommand {
  readonly document: string;
  /** The command as written, joined into one line. */
  readonly text: string;
  /** The command's words, split as a shell would split them. */
  readonly words: readonly string[];
}

/** Returns every command for the given program (`node`, `npm`) in shell blocks and inline code. */
export function printedCommands(document: string, program: string): DocumentedCommand[] {
  const text = read(document);
  const blocks = [...text.matchAll(/^ *```sh\n([^]*?)^ *```/gm)].map((match) => match[1] ?? '');
  const spans = [...text.replace(/^ *```[^]*?^ *```/gm, '').matchAll(/`([^`\n]+)`/g)];
  return [...blocks, ...spans.map((match) => match[1] ?? '')]
    .flatMap((code) => code.replaceAll(/\\\n\s*/g, '').split(/\n|&&/))
    .map((line) => line.replace(/\s#\s.*/, '').trim())
    .map((line) => ({ document, text: line, words: shellWords(line) }))
    .filter(({ words }) => words[0] === program && words.length > 1);
}

/** Splits a command line into words, respecting single and double quotes. */
export function shellWords(line: string): string[] {
  const words = line.match(/(?:[^\s'"]+|'[^']*'|"[^"]*")+/g) ?? [];
  return words.map((word) => word.replaceAll(/'([^']*)'|"([^"]*)"/g, '$1$2'));
}

/** The values of an option, given as `--name value` or `--name=value`. */
export function optionValues(words: readonly string[], name: string): string[] {
  return words.flatMap((word, index) => {
    if (word === `--${name}`) return words[index + 1] ?? [];
    return word.startsWith(`--${name}=`) ? word.slice(name.length + 3) : [];
  });
}

/** Returns the targets of a document's links that point inside the repository. */
export function linksOf(document: string): string[] {
  const text = read(document).replaceAll(/^ *```[^]*?^ *```/gm, '');
  return [...text.matchAll(/\]\(([^)\s]+)\)/g)]
    .map((match) => match[1] ?? '')
    .filter((target) => !/^[a-z]+:/.test(target));
}

/** Returns the GitHub-style anchors for a document's headings. */
export function anchorsOf(document: string): string[] {
  return [...read(document).matchAll(/^#+ (.*)$/gm)].map((match) =>
    (match[1] ?? '')
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N}\s_-]/gu, '')
      .replaceAll(' ', '-'),
  );
}

/** Returns the rows of the first table whose header starts with these cells. Each cell is trimmed. */
export function tableRows(document: string, ...header: readonly string[]): string[][] {
  const lines = read(document).split('\n');
  const start = lines.findIndex((line) => {
    const found = cells(line);
    return header.every((cell, index) => found[index] === cell);
  });
  if (start < 0) return [];
  const end = lines.findIndex((line, index) => index > start && !line.startsWith('|'));
  return lines.slice(start + 2, end < 0 ? lines.length : end).map(cells);
}

function cells(line: string): string[] {
  return line
    .split('|')
    .slice(1, -1)
    .map((cell) => cell.trim());
}

export interface Block {
  readonly language: string;
  readonly code: string;
  /** The file name, if the code block's first line is a comment that names a file. */
  readonly file: string | undefined;
  /** The instructions in the `<!-- test: A; B -->` comment above the code block. */
  readonly notes: readonly string[];
  readonly line: number;
}

export function blocksOf(document: string): Block[] {
  const text = read(document);
  const pattern = /(?:^ *<!-- test: (.*) -->\n+)?^( *)```(\w*)\n([^]*?)^\2```$/gm;
  return [...text.matchAll(pattern)].map(
    ({ 1: notes, 2: indent, 3: language = '', 4: body = '', index }) => {
      const code = body.replaceAll(new RegExp(`^${indent}`, 'gm'), '');
      return {
        language,
        code,
        file: ['sh', 'text'].includes(language)
          ? undefined
          : /^(?:\/\/|#) (\S+\.\w+)\n/.exec(code)?.[1],
        notes: notes?.split('; ') ?? [],
        line: text.slice(0, index).split('\n').length,
      };
    },
  );
}
