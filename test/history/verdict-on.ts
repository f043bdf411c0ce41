import { expect } from 'vitest';
import { dataKinds, recordingChecker, type DataKindName } from '../../src/workloads/index.ts';
import { notKnown } from '../../checkers/data/data-checker.ts';
import { checkLinearizable } from '../../checkers/linearizability/linearizable.ts';
import { models, type ModelName } from '../../checkers/models/index.ts';
import { type Model, withInit } from '../../checkers/models/model.ts';
import { spectrumModelNamed } from '../../checkers/spectrum/lattice.ts';
import { checkSpectrum, promising } from '../../checkers/spectrum/spectrum.ts';
import { runChecker, type Valid } from '../../checkers/verdict.ts';
import { historyOf } from '../../src/history/history-of.ts';
import type { Json } from '../../src/history/operation.ts';
import { readColumns, type ReadColumnsOptions } from '../../src/history/read-columns.ts';

/** What `clew check` does with these options, without its threads. */
export async function verdictOn(source: string | readonly Buffer[], words: readonly string[]): Promise<Valid> {
  const said = new Map<string, string>();
  const settings: Record<string, Json> = {};
  for (let i = 0; i < words.length; i++) {
    const [name, next] = [words[i] as string, words[i + 1]];
    const hasValue = next !== undefined && !next.startsWith('--');
    if (name === '--set' && hasValue) settings[next.replace(/=.*/, '')] = JSON.parse(next.replace(/.*=/, '')) as Json;
    else said.set(name, hasValue ? next : '');
    if (hasValue) i++;
  }
  const take = (name: string): string | undefined => {
    const value = said.get(name);
    said.delete(name);
    return value;
  };
  const [model, checker, consistency, init, failedCas] = [
    '--model',
    '--checker',
    '--consistency',
    '--init',
    '--failed-cas',
  ].map(take);
  const read: ReadColumnsOptions = {
    keyed: take('--key') !== undefined,
    lists: consistency !== undefined,
    ...(failedCas === undefined ? {} : { failedCas: failedCas as 'evidence' | 'nothing' }),
  };
  expect([...said.keys()]).toEqual([]);
  const { columns, init: told } = await readColumns(source, read);
  const start = init === undefined ? told : (JSON.parse(init) as Json);
  if (checker !== undefined) {
    const history = historyOf(columns);
    const isKnown = notKnown(history, columns.unread, checker, dataKinds[checker as DataKindName]) === null;
    return isKnown
      ? runChecker(recordingChecker(checker as DataKindName, columns, settings), history).valid
      : 'unknown';
  }
  if (consistency !== undefined) {
    const level = spectrumModelNamed(consistency);
    const asked = level === null ? {} : { only: [level] };
    return promising(checkSpectrum(columns, { ...asked, ...(start === undefined ? {} : { init: start }) }), level)
      .valid;
  }
  const chosen = models[model as ModelName] as Model<unknown>;
  return checkLinearizable(columns, start === undefined ? chosen : withInit(chosen, start)).valid;
}
