/** `clew check` on a text, in this process. */

import { Readable } from 'node:stream';
import type { ModelName } from '../../checkers/models/names.ts';
import type { SpectrumModel } from '../../checkers/spectrum/lattice.ts';
import type { Verdict } from '../../checkers/verdict.ts';
import { ask } from '../../src/cli/check/ask.ts';
import { ofConsistency } from '../../src/cli/check/of-consistency.ts';
import { ofData } from '../../src/cli/check/of-data.ts';
import { ofModel } from '../../src/cli/check/of-model.ts';
import type { ReadColumnsOptions } from '../../src/history/read-columns.ts';
import type { DataKindName } from '../../src/workloads/index.ts';

export type Asked = `--model ${ModelName}` | `--checker ${DataKindName}` | `--consistency ${SpectrumModel}`;

export async function answerOn(
  text: string,
  asked: Asked,
  options: ReadColumnsOptions = {},
): Promise<Verdict & { readonly notes: string; readonly doubts: readonly string[] }> {
  const [flag, name] = asked.split(' ');
  const read = { ...options, stdin: Readable.from([Buffer.from(text)]) };
  const question =
    flag === '--model'
      ? ofModel({ model: { name: name as ModelName }, read, check: { jobs: 1 } })
      : flag === '--checker'
        ? ofData({ checker: name as DataKindName, read, options: {} })
        : ofConsistency({ only: [name as SpectrumModel], atLeast: name as SpectrumModel, read });
  const answered = await ask('-', question);
  return { ...answered.answer.verdict, notes: answered.read.notes.join('\n'), doubts: answered.read.doubts };
}
