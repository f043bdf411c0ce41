/** Which run a seed draws is not promised, so a test that needs a certain run searches for it. */

/** The first wanted result of `run` among `count` seeds. A `first` seed that gives one today only saves time. */
export async function searchSeeds<Result>(
  { first = 1, count }: { readonly first?: number; readonly count: number },
  run: (seed: number) => Result | Promise<Result>,
  isWanted: (result: Result) => boolean | Promise<boolean>,
): Promise<Result> {
  for (let seed = first; seed < first + count; seed++) {
    const result = await run(seed);
    if (await isWanted(result)) return result;
  }
  throw new Error(`no seed of ${first}..${first + count - 1} gives a result with ${String(isWanted)}`);
}

export const hasFailed = ({ failures }: { readonly failures: readonly unknown[] }): boolean => failures.length > 0;

/** True under `npm run test:other-prng`, where no pinned hash or transcript can match. */
export const hasOtherPrng = process.env['CLEW_OTHER_PRNG'] !== undefined;
