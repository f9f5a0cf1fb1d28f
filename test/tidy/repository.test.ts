import { expect } from 'chai';
import { describe, it } from 'mocha';
import { filesBelow, read } from '../support/repository.ts';

interface LockedPackage {
  readonly resolved?: string;
  readonly optionalDependencies?: Readonly<Record<string, string>>;
}

/** Whether the lockfile contains the dependency `name` of the package at `path`, following Node's lookup rules. */
function lookUp(
  packages: Readonly<Record<string, LockedPackage>>,
  path: string,
  name: string,
): boolean {
  for (let at = path; ; at = at.slice(0, Math.max(0, at.lastIndexOf('/node_modules/')))) {
    if (packages[`${at === '' ? '' : `${at}/`}node_modules/${name}`] !== undefined) return true;
    if (at === '') return false;
  }
}

for (const file of ['package-lock.json', 'test/bench/rivals/package-lock.json']) {
  describe(file, () => {
    const lock: { packages: Readonly<Record<string, LockedPackage>> } = JSON.parse(read(file));

    it('lists at least one dependency', () =>
      expect(Object.keys(lock.packages)).to.have.length.above(1));

    it('locks the optional dependencies for every platform', () => {
      const missing = Object.entries(lock.packages).flatMap(
        ([path, { optionalDependencies = {} }]) =>
          Object.keys(optionalDependencies)
            .filter((name) => !lookUp(lock.packages, path, name))
            .map((name) => `${path} -> ${name}`),
      );
      expect(missing).to.deep.equal([]);
    });

    it('contains no download URLs', () => {
      const addresses = Object.values(lock.packages).filter(
        ({ resolved }) => resolved !== undefined,
      );
      expect(addresses).to.deep.equal([]);
    });
  });
}

describe('the repository', () => {
  it('has no "pre" or "post" npm scripts, which ignore-scripts=true would skip', () => {
    const names = Object.keys(JSON.parse(read('package.json')).scripts);
    expect(names).to.include('test');
    const hooks = names.flatMap((name) => [`pre${name}`, `post${name}`]);
    expect(names.filter((name) => hooks.includes(name))).to.deep.equal([]);
  });

  it('contains no to-do markers, focused tests, or skipped tests', () => {
    // The brackets keep this pattern from matching itself.
    const leftover = /[T]ODO|[F]IXME|\b[X]XX\b|\b(?:it|describe)[.](?:only|skip)\(/;
    const files = ['pkg', 'test', 'cmd', 'docs', 'examples']
      .flatMap(filesBelow)
      .filter((path) => !path.endsWith('.png'));
    expect(files).to.have.length.above(100);
    expect(files.filter((path) => leftover.test(read(path)))).to.deep.equal([]);
  });

  it('starts every source file with a doc comment', () => {
    const sources = filesBelow('pkg').filter((path) => path.endsWith('.ts'));
    expect(sources).to.have.length.above(100);
    const bare = sources.filter((path) => !read(path).startsWith('/**'));
    expect(bare).to.deep.equal([]);
  });

  it('names each unit test file after a source file, with an optional suffix', () => {
    const sources = new Set(filesBelow('pkg'));
    const tests = filesBelow('test/unit');
    expect(tests).to.have.length.above(100);
    const strays = tests.filter(
      (path) =>
        !sources.has(path.replace('test/unit/', 'pkg/').replace(/(?:\.[\w-]+)?\.test\.ts$/, '.ts')),
    );
    expect(strays).to.deep.equal([]);
  });

  it("doesn't export the same name from more than one source file", () => {
    // Allow each command's `main`, and two type names that are exported by two of the package's entry points.
    const allowed = new Set(['main', 'Node', 'Request']);
    const exported =
      /^export (?:abstract |async )?(?:const|function\*?|class|interface|type) (\w+)/gm;
    const files = new Map<string, Set<string>>();
    for (const path of filesBelow('pkg')) {
      for (const [, name = ''] of read(path).matchAll(exported)) {
        files.set(name, (files.get(name) ?? new Set<string>()).add(path));
      }
    }
    expect(files.get('planRun')).to.have.length(1);
    const ambiguous = [...files].filter(([name, { size }]) => size > 1 && !allowed.has(name));
    expect(ambiguous).to.deep.equal([]);
  });

  it('mentions only existing files in source comments', () => {
    const files = ['pkg', 'test'].flatMap(filesBelow).map((path) => `/${path}`);
    const mentions = filesBelow('pkg').flatMap((path) =>
      [...read(path).matchAll(/`(?:\.\.?\/)*([\w/-]+(?:\.test)?\.ts)`/g)].map(([, name]) => ({
        path,
        name,
      })),
    );
    expect(mentions).to.have.length.above(100);
    const missing = mentions.filter(({ name }) => !files.some((file) => file.endsWith(`/${name}`)));
    expect(missing).to.deep.equal([]);
  });
});

describe('package.json', () => {
  it('installs each library that the program loads from outside its bundles', () => {
    const loaded = filesBelow('pkg').flatMap((file) =>
      [...read(file).matchAll(/loadDependency\('([^']+)'\)/g)].map(([, name = '']) => name),
    );
    expect(JSON.parse(read('package.json')).dependencies).to.include.keys(loaded);
    expect(loaded).to.include('sax');
  });
});
