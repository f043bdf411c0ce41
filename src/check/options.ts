/** Checks a user's options, which no compiler may have seen. */

import type { CheckOptions } from '../../checkers/linearizability/linearizable.ts';
import { isObject } from '../core/json.ts';

type Rule = readonly [expected: string, accepts: (value: unknown) => boolean];

const amount: Rule = ['a number that is not negative', (value) => typeof value === 'number' && value >= 0];
const flag: Rule = ['true or false', (value) => typeof value === 'boolean'];
const callback: Rule = ['a function', (value) => typeof value === 'function'];

const rules = new Map<string, Rule>(
  Object.entries({
    timeBudgetMs: amount,
    memoryBudgetBytes: amount,
    linearization: flag,
    evidence: flag,
    stopAtFirstFailure: flag,
    replayWitnesses: flag,
    ignoresUpdateResults: flag,
    methods: ["'best' or 'search'", (value) => value === 'best' || value === 'search'],
    now: callback,
    onProgress: callback,
    onInvalid: callback,
    cancelled: callback,
  } satisfies Record<keyof CheckOptions, Rule>),
);

/** Throws a TypeError for a wrong option. Leaves out those that are undefined, so that their defaults apply. */
export function validOptions(options: unknown): CheckOptions {
  if (!isObject(options) || Array.isArray(options))
    throw new TypeError('the third argument must be an object of options, such as { timeBudgetMs: 5000 }');
  const defined = Object.entries(options).filter(([, value]) => value !== undefined);
  for (const [name, value] of defined) {
    const rule = rules.get(name);
    if (rule === undefined) throw new TypeError(`there is no option "${name}": use ${[...rules.keys()].join(', ')}`);
    const [expected, accepts] = rule;
    if (!accepts(value)) throw new TypeError(`the option ${name} must be ${expected}`);
  }
  return Object.fromEntries(defined);
}
