/** `clew replay --bisect`: says whether the checked-out commit has one failure, with the exit codes of `git bisect run`. */

import { execa } from 'execa';
import type { Settings } from '../definitions/protocol.ts';
import { messageOf, UsageError } from '../core/errors.ts';
import { clewCommand, quote } from '../core/shell.ts';
import { planAt, withSettings, type OpenOptions } from '../runner/replay/replay.ts';
import { systemUnderTestOf } from '../runner/resolve/extensions.ts';
import { anyOtherFailure, checkFix, type CheckFixOptions } from '../search/fuzz/fixes/check-fix.ts';
import { describeFix } from '../search/fuzz/fixes/describe-fix.ts';
import { ratesOf } from '../search/fuzz/fixes/failure-rate.ts';
import { checkOriginal } from '../search/fuzz/fixes/regressions.ts';
import { readPlan } from '../store/read-plan.ts';
import { interruptible } from './interrupt.ts';
import { joinLines, say, stdout } from './terminal.ts';

/** Clew's codes for wrong arguments and for Ctrl-C are above 127, which ends the bisection. */
const codes = { good: 0, bad: 1, skip: 125 } as const;

/** `build` is a shell command. Throws a UsageError if the file could show no commit to be good. */
export async function bisectStep(
  file: string,
  { settings, ...named }: OpenOptions & { readonly settings: Settings },
  build: string | null,
  options: CheckFixOptions,
): Promise<void> {
  const stored = file.endsWith('.json') ? await readPlan(file) : null;
  const failure = stored?.found?.failure;
  if (stored === null || failure === undefined || ratesOf(stored).length === 0)
    throw new UsageError(
      `--bisect needs a schedule with a measured failure rate: "${clewCommand()} keep ${quote(file)}" writes one`,
    );

  const classify = async (signal: AbortSignal): Promise<readonly [keyof typeof codes, string]> => {
    if (build !== null) await execa(build, { shell: true, stdio: 'inherit', cancelSignal: signal });
    const opened = await planAt(file, { ...named, currentFiles: true });
    const plan = await withSettings(opened, settings, file);
    await checkOriginal(plan, file, named);
    const check = await checkFix(plan, await systemUnderTestOf(plan), failure, {
      ...options,
      ...anyOtherFailure,
      signal,
    });
    return [
      check.valid === 'unknown' ? 'skip' : check.valid ? 'good' : 'bad',
      describeFix(check, file, { ...named, settings }).join('; '),
    ];
  };
  await interruptible(async (signal) => {
    const [verdict, why] = await classify(signal).catch((thrown: unknown) => ['skip', messageOf(thrown)] as const);
    signal.throwIfAborted();
    stdout.write(`${joinLines([`${verdict}: ${why}`])}\n`);
    process.exitCode = codes[verdict];
  }, say);
}
