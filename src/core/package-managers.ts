/** Finds the package manager of a project. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { manifestIn } from './workspaces.ts';

/** The commands of a package manager. */
export interface Manager {
  readonly name: string;
  readonly lockfiles: readonly string[];
  /** Installs the package manager on a machine that has only Node. */
  readonly setUp?: string;
  /** Installs what the lockfile says. */
  readonly install: string;
  /** Runs a program of a package. */
  readonly exec: string;
}

export const npm: Manager = {
  name: 'npm',
  lockfiles: ['package-lock.json', 'npm-shrinkwrap.json'],
  install: 'npm ci',
  exec: 'npx',
};
const pnpm: Manager = {
  name: 'pnpm',
  lockfiles: ['pnpm-lock.yaml'],
  setUp: 'corepack enable',
  install: 'pnpm install --frozen-lockfile',
  exec: 'pnpm exec',
};
const yarn: Manager = {
  name: 'yarn',
  lockfiles: ['yarn.lock'],
  setUp: 'corepack enable',
  // Later versions call it --immutable, and still take this name.
  install: 'yarn install --frozen-lockfile',
  exec: 'yarn run',
};
const bun: Manager = {
  name: 'bun',
  lockfiles: ['bun.lock', 'bun.lockb'],
  setUp: 'npm install --global bun',
  install: 'bun install --frozen-lockfile',
  exec: 'bun run',
};
const managers = [pnpm, yarn, bun, npm];

export function managerOf(folder: string): Manager {
  const { packageManager } = manifestIn(folder);
  const has = (file: string): boolean => existsSync(join(folder, file));
  return (
    managers.find(({ name }) => typeof packageManager === 'string' && packageManager.startsWith(`${name}@`)) ??
    (has('pnpm-workspace.yaml') ? pnpm : managers.find(({ lockfiles }) => lockfiles.some(has))) ??
    npm
  );
}
