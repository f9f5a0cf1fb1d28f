#!/usr/bin/env node
// @ts-check
// Installs the locked dependencies in a clone if they're missing or the lock file has changed. The published package
// doesn't contain this file.
import { spawnSync } from 'node:child_process';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
} from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { giveUp, UNKNOWN } from './launch.js';
import { withLock } from './lock.js';

const TOP = fileURLToPath(new URL('..', import.meta.url));
const MODULES = join(TOP, 'node_modules');

const NPM_CI = [
  'ci',
  '--include=dev',
  '--ignore-scripts',
  '--prefer-offline',
  '--no-audit',
  '--no-fund',
  '--loglevel=error',
  // By default, npm takes more than a minute to find that there is no network.
  '--fetch-retries=1',
  '--fetch-retry-mintimeout=1000',
];

const INSTALL_MS_MAX = 600_000;

/**
 * Installs all dependencies unless these sections of `package.json` are installed. They appear in one step, so that a
 * command that's killed doesn't leave half of them. The caller must hold the lock.
 * @param {readonly ('dependencies' | 'devDependencies')[]} sections
 */
export function installOnce(sections) {
  if (isInstalled(sections)) return;
  console.error('Installing the locked dependencies (npm ci)...');
  try {
    installThroughDraft();
  } catch (error) {
    giveUp(
      `The dependencies could not be installed:\n${Object(error).message}\n` +
        `This needs npm and network access. Run npm ci in ${TOP}, then repeat your command.`,
      UNKNOWN,
    );
  }
}

function installThroughDraft() {
  mkdirSync(join(TOP, 'dist'), { recursive: true });
  const draft = mkdtempSync(join(TOP, 'dist', 'install-'));
  try {
    for (const name of ['package.json', 'package-lock.json', '.npmrc'])
      if (existsSync(join(TOP, name))) copyFileSync(join(TOP, name), join(draft, name));
    runNpm(draft);
    // If node_modules is a symbolic link, this replaces the link and leaves its target alone.
    if (existsSync(MODULES)) renameSync(MODULES, join(draft, 'previous'));
    renameSync(join(draft, 'node_modules'), MODULES);
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
}

/** @param {string} folder */
function runNpm(folder) {
  const { status, stderr, error } = spawnSync('npm', [...NPM_CI, '--prefix', '.'], {
    cwd: folder,
    encoding: 'utf8',
    timeout: INSTALL_MS_MAX,
    shell: process.platform === 'win32',
  });
  if (error !== undefined) throw error;
  if (status !== 0) throw new Error(stderr.trim() || 'npm was stopped');
}

/**
 * Compares the installed versions with the lock file. It keeps no record of its own, so it also recognizes an install
 * that the user ran.
 * @param {readonly ('dependencies' | 'devDependencies')[]} sections
 */
export function isInstalled(sections) {
  const manifest = readJson('package.json');
  const names = sections.flatMap((section) => Object.keys(manifest[section]));
  if (!names.every((name) => existsSync(join(MODULES, name, 'package.json')))) return false;
  /** @type {Record<string, { version?: string, dev?: true, optional?: true, devOptional?: true }>} */
  const locked = readJson('package-lock.json')?.packages ?? {};
  return Object.entries(locked).every(([path, { version, dev, optional, devOptional }]) => {
    if (path === '') return true;
    const installed = readJson(join(path, 'package.json'));
    if (installed !== undefined) return installed.version === version;
    return optional ?? devOptional ?? (dev === true && !sections.includes('devDependencies'));
  });
}

/**
 * @param {string} path Relative to the clone.
 * @returns undefined if the file doesn't exist.
 */
function readJson(path) {
  const file = join(TOP, path);
  try {
    return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
  } catch (error) {
    return giveUp(`Can't read ${file}: ${Object(error).message}`, UNKNOWN);
  }
}

if (process.argv[1] !== undefined && realpathSync(process.argv[1]) === join(TOP, 'cmd/install.js'))
  await withLock(() => installOnce(['dependencies', 'devDependencies']));
