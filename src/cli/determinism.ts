/** `clew fuzz --check-determinism`: checks that each seed produces the same run twice. */

import { count } from '../../reports/format/values.ts';
import type { Leak } from '../sim/programs/index.ts';
import { exitCodes, messageOf } from '../core/errors.ts';
import type { FuzzOptions } from '../search/fuzz/resolve/campaign-options.ts';
import { interruptible } from './interrupt.ts';
import { joinLines, stderr, stdout } from './terminal.ts';
import { divergenceText, leaksText } from './determinism-text.ts';

/** Stop after this many broken runs: the rest would break too. */
const brokenMost = 8;

/** Runs each seed twice. Prints the first divergence, and every use of the real machine by a simulated program. */
export async function twice(options: FuzzOptions): Promise<void> {
  const [{ runTwice }, { drawFor }, { resolveFuzz }, { systemUnderTestOf }, { seedsOf }] = await Promise.all([
    import('../search/fuzz/execute/determinism.ts'),
    import('../search/fuzz/execute/work.ts'),
    import('../search/fuzz/resolve/campaign-options.ts'),
    import('../runner/resolve/extensions.ts'),
    import('../store/campaign.ts'),
  ]);
  const { requested, budgetMs, warning } = await resolveFuzz(options);
  if (warning !== null) stderr.write(`${warning}\n`);
  const draw = await drawFor(requested);
  const began = performance.now();
  await interruptible(
    async (signal) => {
      let done = 0;
      const broke: string[] = [];
      const leaks = new Map<string, Leak>();
      for (const seed of seedsOf(requested)) {
        signal.throwIfAborted();
        if ((budgetMs !== null && performance.now() - began > budgetMs) || broke.length === brokenMost) break;
        const plan = draw(seed);
        const found = await runTwice(plan, await systemUnderTestOf(plan)).catch((thrown: unknown) => {
          broke.push(`seed ${seed} broke: ${messageOf(thrown)}`);
          return null;
        });
        if (found === null) continue;
        for (const leak of found.leaks) leaks.set([leak.what, ...leak.stack].join('\n'), leak);
        done++;
        if (found.divergence === null) continue;
        const lines = [...divergenceText(seed, found.divergence), ...broke, ...leaksText([...leaks.values()])];
        stdout.write(`${joinLines(lines)}\n`);
        process.exitCode = exitCodes.invalid;
        return;
      }
      const same = `${count(done, 'seed')} run twice: the same, event by event`;
      stdout.write(`${joinLines([same, ...broke, ...leaksText([...leaks.values()])])}\n`);
      if (leaks.size > 0) process.exitCode = exitCodes.unknown;
      if (broke.length > 0) process.exitCode = exitCodes.crash;
    },
    (line) => stderr.write(`${line}\n`),
  );
}
