// @ts-check
// Keeps a clone from running a stale build. Each build leaves a stamp, which is a digest of its sources, and each
// command compares the stamp with the current sources. This file is CommonJS because Jest loads it through
// `distribution.cjs`. It runs before every command, so it loads slow modules only when it needs them.
const {
  existsSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} = require('node:fs');
const { dirname, join } = require('node:path');

const TOP = dirname(dirname(__filename));

// Keep both files in dist/lib so that every build removes them, even a build of an old commit without stamp support.
const STAMP = join(TOP, 'dist/lib/sources.stamp');
const DIGEST_CACHE = join(TOP, 'dist/lib/sources.cache');

/** The files outside `pkg/` that affect the build. */
const SETTINGS = ['cmd/build.js', 'package.json', 'package-lock.json', 'tsconfig.json'];

/** Some file systems round timestamps to 2 s, so a recently modified file can change again and keep its timestamp. */
const TIME_RESOLUTION_MS = 2000;

/** The exit code of a command that didn't run because the build failed. */
const BUILD_FAILED = 2;

/**
 * @typedef {object} Sources
 * @property {readonly string[]} paths Relative to the clone.
 * @property {string} metadata The path, size, and timestamps of each file.
 * @property {boolean} isSettled Whether any further edit is certain to change `metadata`.
 */

/** @returns {Sources} */
function scanSources() {
  /** @type {string[]} */
  const paths = [];
  const now = Date.now();
  let metadata = '';
  let isSettled = true;
  /** @param {string} path */
  const addFile = (path) => {
    const stats = statSync(`${TOP}/${path}`, { throwIfNoEntry: false });
    if (stats === undefined || stats.isDirectory()) return;
    // Record ctime as well as mtime, because tools can set mtime to any value but every write changes ctime.
    const { size, mtimeMs, ctimeMs } = stats;
    paths.push(path);
    metadata += `${path} ${size} ${Math.trunc(mtimeMs)} ${Math.trunc(ctimeMs)}\n`;
    if (Math.abs(now - ctimeMs) < TIME_RESOLUTION_MS) isSettled = false;
  };
  /** @param {string} folder */
  const addFolder = (folder) => {
    for (const entry of readdirSync(`${TOP}/${folder}`, { withFileTypes: true })) {
      // Skip the hidden files and backups that editors and Finder leave behind.
      if (entry.name.startsWith('.') || entry.name.endsWith('~')) continue;
      (entry.isDirectory() ? addFolder : addFile)(`${folder}/${entry.name}`);
    }
  };
  for (const path of SETTINGS) addFile(path);
  addFolder('pkg');
  return { paths, metadata, isSettled };
}

/** @param {string} file */
function readOrEmpty(file) {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}

/**
 * Hashes the contents of the sources. Hashing is too slow to repeat for every command, so the digest is cached until
 * the metadata changes.
 * @param {Sources} sources
 */
function digestOf({ paths, metadata, isSettled }) {
  const cached = readOrEmpty(DIGEST_CACHE);
  const lineEnd = cached.indexOf('\n');
  if (cached.slice(lineEnd + 1) === metadata) return cached.slice(0, lineEnd);
  const hash = require('node:crypto').createHash('sha256');
  for (const path of paths) hash.update(`${path}\0${readOrEmpty(`${TOP}/${path}`)}\0`);
  const digest = hash.digest('hex');
  try {
    if (isSettled) writeFileSync(DIGEST_CACHE, `${digest}\n${metadata}`);
  } catch {
    // The clone is read-only, or hasn't been built yet. The next command hashes the sources again.
  }
  return digest;
}

function isUpToDate() {
  const stamp = readOrEmpty(STAMP);
  return stamp !== '' && stamp === digestOf(scanSources());
}

/** A quick test for a deleted `node_modules`. Versions aren't compared, because the stamp covers the lock file. */
function hasDependencies() {
  const { dependencies } = JSON.parse(readFileSync(join(TOP, 'package.json'), 'utf8'));
  return Object.keys(dependencies).every((name) => existsSync(join(TOP, 'node_modules', name)));
}

/**
 * Marks the build as stale. Call this before a build reads any source.
 * @returns {() => void} a function to call after a successful build. It saves the digest taken when the build started.
 */
function startStamp() {
  rmSync(STAMP, { force: true });
  const sources = scanSources();
  const digest = digestOf(sources);
  return () => {
    // Skip the stamp if a file changed during the build, even temporarily, because the build may have read the change.
    if (scanSources().metadata === sources.metadata) writeFileSync(STAMP, digest);
  };
}

/**
 * Installs a clone's dependencies if they're missing, and rebuilds it if its build is missing or stale. Exits if that
 * leaves nothing to run. Writes nothing to stdout.
 * @param {string} file The built file that the caller needs.
 */
function ensureBuilt(file) {
  // A running command sets this variable for its child processes, so that they never rebuild during a run.
  if (process.env['MURMURATION_BUILT'] === TOP) return;
  const update = join(TOP, 'cmd/update.js');
  const isClone = existsSync(update) && existsSync(join(TOP, 'pkg'));
  if (!isClone) return;
  const isBuilt = existsSync(file) && isUpToDate();
  if (!isBuilt || !hasDependencies()) {
    const { spawnSync } = require('node:child_process');
    const { status } = spawnSync(process.execPath, [update, file], { stdio: ['ignore', 2, 2] });
    if (status !== 0 && isBuilt) {
      // The bundles contain most dependencies, so a clone that was copied to an offline machine is still useful.
      console.error('Continuing without the dependencies. Built-in algorithms will still run.');
    } else if (status !== 0) {
      console.error("The build failed, so the command didn't run. Fix the error and try again.");
      process.exit(BUILD_FAILED);
    }
  }
  process.env['MURMURATION_BUILT'] = TOP;
}

module.exports = { ensureBuilt, hasDependencies, isUpToDate, startStamp };
