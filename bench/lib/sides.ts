/** The searches that are compared: each is a checkout of Clew with arguments for `clew fuzz`. */

import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { InvalidArgumentError } from 'commander';
import type * as Code from '../../src/core/code.ts';

export interface Side {
  readonly label: string;
  readonly checkout: string;
  readonly code: string;
  readonly flags: readonly string[];
  readonly firstSeeds: readonly number[];
}

/** Beyond the seeds of any campaign. */
const repeatOffset = 1_000_000;

export function positiveInteger(text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError(`"${text}" is not a positive integer.`);
  return Number(text);
}

export const seedList = (text: string): number[] => [...new Set(text.split(',').map(positiveInteger))];

export async function codeOf(checkout: string): Promise<string> {
  const path = join(checkout, 'src/core/code.ts');
  if (!existsSync(path)) throw new Error(`${checkout} is no checkout of Clew: a side begins with one, such as "."`);
  return ((await import(path)) as typeof Code).clewCode();
}

/** Each text is `CHECKOUT [ARGUMENT…]`. A side that repeats an earlier one gets other seeds, or it would make the same runs. */
export async function parseSides(texts: readonly string[], firstSeeds: readonly number[]): Promise<readonly Side[]> {
  const sides: Side[] = [];
  for (const text of texts) {
    const [folder = '', ...flags] = text.trim().split(/\s+/);
    const checkout = resolve(folder);
    const code = await codeOf(checkout);
    const repeats = sides.filter((side) => side.code === code && isDeepStrictEqual(side.flags, flags)).length;
    const label = String.fromCharCode('A'.charCodeAt(0) + sides.length);
    sides.push({ label, checkout, code, flags, firstSeeds: firstSeeds.map((seed) => seed + repeats * repeatOffset) });
  }
  return sides;
}

export const describeSide = ({ label, checkout, flags, code, firstSeeds }: Side): string =>
  `- ${label}: ${[checkout, ...flags].join(' ')}, Clew ${code}, from seeds ${firstSeeds.join(', ')}`;
