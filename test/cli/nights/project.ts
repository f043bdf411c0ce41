/** A small store in a git repository, into which tests commit bugs. */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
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

export function createProject(folder: string) {
  mkdirSync(folder, { recursive: true });
  const write = (name: string, text: string): void => writeFileSync(join(folder, name), text);
  const identity = ['-c', 'user.name=Test', '-c', 'user.email=test@example.com', '-c', 'commit.gpgsign=false'];
  const git = (...args: readonly string[]): string => execaSync('git', [...identity, ...args], { cwd: folder }).stdout;
  const plant = (bugs: Bugs): void => write('registers.mjs', program(bugs));
  write('package.json', JSON.stringify({ type: 'module', devDependencies: { clew: '*' } }));
  write('.gitignore', 'store\nclew.config.mjs\n*.json*\n!package.json\n');
  write('registers.clew.mjs', definition);
  plant({});
  return {
    folder,
    write,
    git,
    plant,
    /** Returns the hash. */
    commit(subject: string, bugs?: Bugs): string {
      if (bugs !== undefined) plant(bugs);
      git('init', '-q');
      git('add', '-A');
      git('commit', '-q', '--allow-empty', '-m', subject);
      return git('rev-parse', 'HEAD');
    },
  };
}

export const readNights = (path: string): Nights => JSON.parse(readFileSync(path, 'utf8')) as Nights;
