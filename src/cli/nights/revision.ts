/** Identifies the code that a night tests: its commit, and a hash of its programs. */

import { createHash } from 'node:crypto';
import { createReadStream, globSync, statSync } from 'node:fs';
import { delimiter, dirname, resolve } from 'node:path';
import { execa } from 'execa';
import type { Settings } from '../../../systems/protocol.ts';
import { neededBy, type ServerSystem } from '../../../systems/server.ts';
import { goRunOf } from '../../cluster/go/command.ts';
import { findTool } from '../../cluster/tools.ts';
import { clewCode } from '../../core/code.ts';
import { attempt } from '../../core/errors.ts';
import { canonical } from '../../core/json.ts';
import { loadAnySystem } from '../../runner/resolve/extensions.ts';
import { isModulePath } from '../../runner/resolve/module-path.ts';
import type { Commit, CommitRange, Revision } from '../../store/nights.ts';

const commitsMax = 20;
const subjectMax = 100;

/** Runs in the working directory, as the printed `git bisect` does. Null if git fails or is not installed. */
async function git(...args: readonly string[]): Promise<string | null> {
  const { failed, stdout } = await execa('git', ['--no-optional-locks', ...args], {
    reject: false,
    stdin: 'ignore',
    cleanup: false,
  });
  return failed ? null : stdout;
}

async function commitsOf(range: string, max: number): Promise<readonly Commit[]> {
  const log = await git('log', '--no-show-signature', '-z', `--max-count=${max}`, '--format=%H %s', range, '--');
  return (log ?? '').split('\0').flatMap((entry) => {
    const [, hash, subject = ''] = /^([0-9a-f]+) (.*)$/s.exec(entry) ?? [];
    return hash === undefined ? [] : [{ hash, subject: subject.slice(0, subjectMax).toWellFormed() }];
  });
}

/** Undefined unless the two have different commits. */
export async function commitsBetween(before: Revision | undefined, now: Revision): Promise<CommitRange | undefined> {
  const [good, bad] = [before?.commit?.hash, now.commit?.hash];
  if (good === undefined || bad === undefined || good === bad) return undefined;
  // A shallow clone lacks the path between them, and so does a history that was rewritten.
  if ((await git('merge-base', '--is-ancestor', good, bad)) === null) return { good, bad, count: null, commits: [] };
  const range = `${good}..${bad}`;
  return {
    good,
    bad,
    count: Number(await git('rev-list', '--count', range, '--')),
    commits: await commitsOf(range, commitsMax),
  };
}

export async function currentRevision(system: string, settings: Settings): Promise<Revision> {
  const [commit = null] = await commitsOf('HEAD', 1);
  const changes = commit === null ? null : await git('status', '--porcelain', '--untracked-files=no');
  return { commit, isDirty: changes !== null && changes !== '', programs: await hashOfPrograms(system, settings) };
}

/** It depends on contents only, so that it is the same in each checkout. */
async function hashOfPrograms(reference: string, settings: Settings): Promise<string> {
  const { system, module } = await loadAnySystem(reference);
  const programs = system.systemKind === 'servers' ? await programFiles(system, module, settings) : [];
  const named = [...(isModulePath(reference) ? [module] : []), ...programs].filter(isFile);
  const scripts = named.filter((path) => /\.[cm]?[jt]s$/.test(path));
  const { projectFiles } = await import('../../search/farm/project.ts');
  // A script that can't be parsed is for its run to report.
  const imported = scripts.length === 0 ? [] : await projectFiles(scripts).catch(() => []);
  const digests: string[] = [];
  for (const path of new Set([...named, ...imported])) digests.push(await digestOf(path).catch(() => 'unreadable'));
  const parts = [isModulePath(reference) ? '' : await clewCode(), canonical(settings), ...digests.sort()];
  return createHash('sha256').update(parts.join('\n')).digest('hex').slice(0, 16);
}

const isFile = (path: string): boolean => attempt(() => statSync(path).isFile(), false);

async function digestOf(path: string): Promise<string> {
  const hash = createHash('sha256');
  for await (const chunk of createReadStream(path)) hash.update(chunk as Buffer);
  return hash.digest('hex');
}

/** The executables, the sources of `go run`, and the files that arguments may name, such as scripts and jars. */
async function programFiles(system: ServerSystem, module: string, settings: Settings): Promise<readonly string[]> {
  const { programsAt, scriptsOf } = await import('../../sim/programs/scripts.ts');
  const programs = attempt(() => programsAt(system, ['n1', ...neededBy(system)], settings, false), []);
  const files = programs.flatMap((program) => {
    const folder = resolve(dirname(module), program.cwd ?? '');
    const go = goRunOf(program, module)?.source.folder;
    return [
      findTool(program.command[0] ?? '') ?? '',
      ...program.command.flatMap((word) => word.split(delimiter)).map((word) => resolve(folder, word)),
      ...(go === undefined
        ? []
        : globSync('**/{*.go,go.mod}', { cwd: go, exclude: ['**/node_modules'] }).map((name) => resolve(go, name))),
    ];
  });
  return [...files, ...attempt(() => scriptsOf(system, module, settings), [])];
}
