/** A small store in a git repository, into which tests commit bugs. */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execaSync } from 'execa';
import type { Nights } from '../../../src/store/nights.ts';

/** Both bugs break linearizability. */
export interface Bugs {
  /** Needs a crash. */
  readonly skipsSync?: boolean;
  /** Needs no fault: a compare-and-set leaves the old value in a cache. */
  readonly cachesReads?: boolean;
}

const definition = `import { create } from './registers.mjs';
export const system = {
  name: 'registers',
  description: 'registers on one node',
  workloads: ['register'],
  sizes: [1],
  survives: ['kill'],
  mutants: [],
  create,
};
`;

const program = ({ skipsSync = false, cachesReads = false }: Bugs): string => `export function create(env) {
  const registers = new Map();
  const cache = new Map();
  const waiting = [];
  function execute({ f, key, value }) {
    if (key === undefined) return { type: 'fail', error: 'unknown operation' };
    const present = registers.get(key) ?? null;
    if (f === 'read') return { type: 'ok', value: ${cachesReads ? 'cache.get(key) ?? ' : ''}present };
    if (f === 'cas' && present !== value[0]) return { type: 'fail', error: 'mismatch' };
    if (f === 'write') cache.set(key, value);
    registers.set(key, f === 'cas' ? value[1] : value);
    env.disk.put(key, registers.get(key));
    return { type: 'ok' };
  }
  return {
    start(disk) {
      for (const [key, register] of disk.values) registers.set(key, register);
    },
    onRequest(id, request) {
      const response = execute(request);
      ${skipsSync ? 'env.reply(id, response);' : 'waiting.push({ ticket: env.disk.sync(), id, response });'}
    },
    onSynced(ticket) {
      while (waiting[0]?.ticket <= ticket) env.reply(waiting[0].id, waiting.shift().response);
    },
    onMessage() {},
    onTimer() {},
  };
}
`;

/** A folder that becomes a repository at its first commit. */
export function createRepository(folder: string) {
  const write = (name: string, text: string): void => {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  };
  const identity = ['-c', 'user.name=Test', '-c', 'user.email=test@example.com', '-c', 'commit.gpgsign=false'];
  const git = (...args: readonly string[]): string => execaSync('git', [...identity, ...args], { cwd: folder }).stdout;
  write('package.json', JSON.stringify({ type: 'module', devDependencies: { clew: '*' } }));
  return {
    folder,
    write,
    git,
    /** Replaces a text, which the file must have. */
    edit(name: string, from: string, to: string): void {
      const text = readFileSync(join(folder, name), 'utf8');
      if (!text.includes(from)) throw new Error(`${name} lacks ${from}`);
      write(name, text.replaceAll(from, to));
    },
    /** Returns the hash. */
    commit(subject: string): string {
      git('init', '-q');
      git('add', '-A');
      git('commit', '-q', '--allow-empty', '-m', subject);
      return git('rev-parse', 'HEAD');
    },
  };
}

export type Repository = ReturnType<typeof createRepository>;

export function createProject(folder: string) {
  const repository = createRepository(folder);
  const { write } = repository;
  const plant = (bugs: Bugs): void => write('registers.mjs', program(bugs));
  write('.gitignore', 'store\nclew.config.mjs\n*.json*\n!package.json\n');
  write('registers.clew.mjs', definition);
  plant({});
  return {
    ...repository,
    plant,
    commit(subject: string, bugs?: Bugs): string {
      if (bugs !== undefined) plant(bugs);
      return repository.commit(subject);
    },
  };
}

export const readNights = (path: string): Nights => JSON.parse(readFileSync(path, 'utf8')) as Nights;
