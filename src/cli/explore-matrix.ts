/** `clew explore <system> --mutant all`: measures which planted bugs the search finds, and how fast. */

import type { Json, Settings } from '../definitions/protocol.ts';
import {
  withExplorationRecord,
  type Explored,
  type ExploredMutant,
} from '../../reports/campaign/exploration-record.ts';
import { formatSeconds } from '../../reports/campaign/kill-figures.ts';
import { ofExploration } from '../../reports/campaign/measurements.ts';
import { count, number } from '../../reports/format/values.ts';
import { exitCodes } from '../core/errors.ts';
import { runSearch } from '../search/explore/run-search.ts';
import { defaultStartMs } from '../search/explore/start.ts';
import { hostNow } from '../search/fuzz/matrix.ts';
import { loadSystem } from '../runner/resolve/extensions.ts';
import { explorationOf, type ExplorationOptions } from './exploration.ts';
import { confirmFinding, confirmSuspicion } from './explore-finding.ts';
import { interruptible } from './interrupt.ts';
import { liveLine, onStderr } from './live-line.ts';
import { stdout } from './terminal.ts';
import { recordWriter } from './write-record.ts';

export interface MutantsOptions {
  readonly options: Omit<ExplorationOptions, 'mutant'>;
  /** For each mutant. */
  readonly budgetMs: number;
  /** The document that gets the table. */
  readonly write: string | null;
  /** The command line that repeats the measurement. */
  readonly command: string;
}

export async function exploreMutants({ options, budgetMs, write, command }: MutantsOptions): Promise<void> {
  const writeRecord = write === null ? null : await recordWriter(write);
  const { system } = await loadSystem(options.system);
  const startedAt = new Date().toISOString();
  const line = liveLine(onStderr());
  const mutants: ExploredMutant[] = [];
  const control = await interruptible(async (signal) => {
    const explored = (mutant: string | null, set: Settings): Promise<Explored> => {
      line.show(() => mutant ?? 'without a mutant');
      return exploreOne({ ...options, set, ...(mutant === null ? {} : { mutant }) }, budgetMs, signal);
    };
    for (const { name } of system.mutants) {
      let found: ExploredMutant | null = null;
      // Some bugs are in a feature that is off by default.
      for (const mode of [null, ...modesOf(system, options.set)]) {
        const one = await explored(name, { ...options.set, ...(mode === null ? {} : { [mode]: true }) });
        signal.throwIfAborted();
        found = { ...one, name, setting: mode === null ? '' : `${mode}=true` };
        if (one.found !== null) break;
      }
      if (found === null) continue;
      mutants.push(found);
      line.end();
      stdout.write(`${rowOf(found.name, found)}\n`);
    }
    return explored(null, options.set ?? {});
  }, line.say).finally(line.end);
  stdout.write(`${rowOf('(no mutant)', control)}\n`);
  const alive = mutants.filter(({ found }) => found === null).length;
  stdout.write(`${number(mutants.length - alive)} of ${count(mutants.length, 'mutant')} found\n`);
  if (writeRecord !== null) {
    const record = {
      system: system.name,
      startedAt,
      host: hostNow(),
      command,
      budgetS: budgetMs / 1000,
      mutants,
      control,
    };
    await writeRecord((document) => withExplorationRecord(document, record), ofExploration(record));
  }
  process.exitCode = control.found !== null ? exitCodes.invalid : alive > 0 ? exitCodes.unknown : exitCodes.valid;
}

/** The boolean settings that are off by default and that the user has not set. */
function modesOf(
  { variations = {} }: { readonly variations?: Readonly<Record<string, readonly Json[]>> },
  set: Settings = {},
): readonly string[] {
  const isMode = ([name, values]: readonly [string, readonly Json[]]): boolean =>
    values[0] === false && values.includes(true) && !(name in set);
  return Object.entries(variations)
    .filter(isMode)
    .map(([name]) => name);
}

async function exploreOne(options: ExplorationOptions, budgetMs: number, signal: AbortSignal): Promise<Explored> {
  const began = process.threadCpuUsage();
  const exploration = await explorationOf(options);
  const { space, bounds } = exploration;
  const { finding, suspicion } = await runSearch(space, bounds, {
    unit: 'deviation',
    boundMax: Infinity,
    afterMs: defaultStartMs(space),
    budgetMs,
    signal,
    onBound: () => undefined,
    onProgress: () => undefined,
  });
  const { user, system } = process.threadCpuUsage(began);
  const seconds = (user + system) / 1e6;
  if (finding !== null) {
    await confirmFinding(exploration, finding);
    return { seconds, found: { check: finding.check, steps: finding.events.length } };
  }
  if (suspicion === null) return { seconds, found: null };
  await confirmSuspicion(exploration, suspicion);
  return { seconds, found: { check: 'answers', steps: suspicion.events.length } };
}

const rowOf = (name: string, { seconds, found }: Explored): string =>
  `  ${name.padEnd(24)}${formatSeconds(seconds).padStart(6)} s  ${found === null ? 'nothing' : `${found.check}, ${count(found.steps, 'step')}`}`;
