/** Reads and writes the files of nights. They come from caches and artifacts, so they are untrusted. */

import { copyFile, readFile, rm, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import {
  enforce,
  isText,
  list,
  nullable,
  object,
  objects,
  oneOf,
  optional,
  text,
  texts,
  whole,
  type Check,
} from '../core/checks.ts';
import { messageOf, UsageError } from '../core/errors.ts';
import { isDeeperThan, isObject } from '../core/json.ts';
import { cannot, codeOf, fileName, makeDirectories, readIfThere } from './layout.ts';
import { describeOwner, emptyNights, failureStatuses, type Nights, type NightsOwner, type Revision } from './nights.ts';
import { planLimits } from './read-plan.ts';
import { writeAtomically, writeJson } from './write.ts';
import { pairTableCheck } from './pairs.ts';
import { unknownVersion } from './migrations/version.ts';

/** Several times what Clew writes. */
const bytesMax = 50e6;
/** Leaves room for the seeds of any further night. */
const seedMax = 2 ** 52;

/** Hashes become arguments of git, and parts of printed commands. */
const hash: Check = (found) => (isText(found) && /^[0-9a-f]{12,64}$/.test(found)) || 'a hash';
const commit = object({ hash, subject: text });
const revision = {
  commit: nullable(commit),
  isDirty: oneOf([true, false]),
  programs: hash,
  settings: optional(objects('setting', object({ name: text, hash: text }))),
};

const night = object({
  ...revision,
  number: whole(1),
  startedAt: text,
  workflowRun: optional(object({ id: text, attempt: whole(1) })),
  firstSeed: whole(0),
  lastSeed: whole(0),
  runs: whole(0),
  undecided: whole(0),
  unattributed: whole(0),
  gaps: texts,
  notChecked: optional(objects('check', object({ kind: text, name: text, reason: text }))),
  results: objects(
    'result',
    object({
      id: whole(1),
      status: oneOf(failureStatuses),
      runs: whole(0),
      isRenamed: optional(oneOf([true, false])),
      isMatchedByName: optional(oneOf([true, false])),
    }),
  ),
});

const failure = object({
  id: whole(1),
  failure: text,
  reason: text,
  firstNight: whole(1),
  accepted: optional(text),
  evidence: optional(text),
  range: optional(object({ good: hash, bad: hash, count: nullable(whole(0)), commits: objects('commit', commit) })),
  schedule: optional(object({}, (found) => !isDeeperThan(found, planLimits.depth) || 'less deeply nested')),
});

const nightsFile = object({
  format: oneOf(['clew-nights']),
  version: oneOf([1]),
  system: text,
  mutant: nullable(text),
  command: oneOf(['fuzz', 'test']),
  nextSeed: whole(1, seedMax),
  triedSites: list('a list of whole numbers', Number.isInteger),
  pairs: optional(pairTableCheck),
  nights: objects('night', night),
  failures: objects('failure', failure),
});

/** Throws a UsageError that says what is wrong, and where. */
export function nightsFrom(value: unknown, path: string): Nights {
  enforce(nightsFile, value, { path, name: 'it', before: '', what: 'nights file' });
  return value as Nights;
}

/** Null if there is no file. */
export async function readNightsText(path: string): Promise<string | null> {
  const found = await stat(path).catch((thrown: unknown) =>
    codeOf(thrown) === 'ENOENT' ? null : cannot('read', path)(thrown),
  );
  if (found === null) return null;
  if (!found.isFile() || found.size > bytesMax)
    throw new UsageError(`cannot read ${path}: expected a plain file of at most ${bytesMax / 1e6} MB`);
  return readFile(path, 'utf8').catch(cannot('read', path));
}

export interface OpenedNights {
  readonly path: string;
  readonly nights: Nights;
  /** Why the nights start afresh; null if they don't. */
  readonly problem: string | null;
  readonly isDamaged: boolean;
}

const backupOf = (path: string): string => `${path}.damaged`;

/** A missing or damaged file gives a fresh start. Throws a UsageError for an intact file that a fresh start would destroy. */
export async function openNights(path: string, owner: NightsOwner): Promise<OpenedNights> {
  const refusal = (why: string): UsageError => new UsageError(`--nights ${path}: ${why}`);
  if (!path.endsWith('.json')) throw refusal('expected a name that ends with .json');
  const content = await readNightsText(path);
  const fresh = { path, nights: emptyNights(owner) };
  if (content === null)
    return { ...fresh, problem: `there is no ${path}, so this is the first night`, isDamaged: false };
  let value: unknown;
  let nights: Nights;
  try {
    value = JSON.parse(content);
    nights = nightsFrom(value, path);
  } catch (thrown) {
    const { format, version } = isObject(value) ? value : {};
    if (value !== undefined && format !== 'clew-nights') throw refusal('it is not a nights file: name another file');
    if (typeof version === 'number' && unknownVersion({ version }) !== null)
      throw refusal(`its version is ${version}, and this Clew reads 1: update Clew, or name another file`);
    const problem = `${path} is damaged, so the nights start again, and it goes to ${backupOf(path)} (${messageOf(thrown)})`;
    return { ...fresh, problem, isDamaged: true };
  }
  const [stored, requested] = [describeOwner(nights), describeOwner(owner)];
  if (stored !== requested) throw refusal(`it has the nights of "${stored}", not of "${requested}": name another file`);
  return { path, nights, problem: null, isDamaged: false };
}

export async function writeNights(
  { path, isDamaged }: Pick<OpenedNights, 'path' | 'isDamaged'>,
  nights: Nights,
): Promise<void> {
  await makeDirectories(dirname(path)).catch(cannot('create the directory', dirname(path)));
  if (isDamaged) {
    // An earlier one may be a link.
    await rm(backupOf(path), { force: true });
    await copyFile(path, backupOf(path)).catch(cannot('write', backupOf(path)));
  }
  await writeAtomically(path, `${JSON.stringify(nights)}\n`);
}

/** Without what only the next night needs. */
export const forPages = (nights: Nights): Nights => ({
  ...nights,
  triedSites: [],
  failures: nights.failures.map(({ schedule: _, ...tracked }) => tracked),
});

/** `clew ui` shows the files of a store whose names end like this. */
export const nightsSuffix = 'nights.json';

/** Where a store has its copy of the nights, since the file itself may be anywhere. */
export const copyInStore = (store: string, { system, mutant, command }: NightsOwner): string =>
  join(store, fileName(system), fileName(`${command}${mutant === null ? '' : `-${mutant}`}.${nightsSuffix}`));

/** In the directory of each campaign or run that is part of a night. */
export const revisionFile = (directory: string): string => join(directory, 'revision.json');

export interface RevisionRecord extends Revision {
  /** False while the search is running, and after it was interrupted or killed. */
  readonly isFinished: boolean;
}

export const writeRevision = (directory: string, record: RevisionRecord): Promise<void> =>
  writeJson(revisionFile(directory), { version: 1, ...record });

/** Null if it is missing or damaged. */
export async function readRevision(directory: string): Promise<RevisionRecord | null> {
  const path = revisionFile(directory);
  try {
    const value: unknown = JSON.parse((await readIfThere(directory, path)) ?? '');
    enforce(object({ ...revision, isFinished: oneOf([true, false]) }), value, { path, name: 'it', before: '' });
    return value as RevisionRecord;
  } catch {
    return null;
  }
}
