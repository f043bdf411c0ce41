/** `clew/config`: the type of a project's `clew.config.ts`. It imports nothing at run time, so that commands start fast. */

import type { CheckFlags } from '../cli/check.ts';
import type { FuzzFlags } from '../cli/fuzz.ts';
import type { TestFlags } from '../cli/test.ts';
import type { QueueAddress } from '../search/remote/address.ts';
import type { Acceptance } from '../store/acceptance.ts';

export type { Acceptance };

/** An option as a configuration file writes it. Numbers may stand where the command line takes text, such as `concurrency: 4`. */
type Setting<Value> = Value extends readonly string[]
  ? Value | string
  : Value extends QueueAddress
    ? string
    : string extends Value
      ? Value | number
      : Value;

type Settings<Flags> = {
  readonly [Name in Exclude<keyof Flags, 'accept'>]?: Setting<Exclude<Flags[Name], undefined>> | undefined;
};

/**
 * Defaults for the options of `clew test`, `clew fuzz` and `clew check`, named like the options: `--time-limit` is
 * `timeLimit`, and `--no-shrink` is `shrink: false`. A field outside of `test`, `fuzz` and `check` is for every command
 * that has such an option, but `merge` is only for `fuzz` there. Paths are relative to the configuration file.
 * @see docs/reference/options.md
 */
export interface ClewConfig extends Settings<TestFlags & FuzzFlags & Omit<CheckFlags, 'merge'>> {
  /** Known failures. `test` and `fuzz` count and show them, but do not fail because of them. */
  readonly accept?: readonly Acceptance[];
  /** Defaults for `clew test` alone. */
  readonly test?: Settings<TestFlags>;
  /** Defaults for `clew test-all` alone. */
  readonly 'test-all'?: Settings<TestFlags>;
  /** Defaults for `clew fuzz` alone. */
  readonly fuzz?: Settings<FuzzFlags>;
  /** Defaults for `clew check` alone, which reads them only if `--config` names the file. */
  readonly check?: Settings<CheckFlags>;
}

/** Returns `config` unchanged, so that an editor completes and checks its fields. */
export const defineConfig = (config: ClewConfig): ClewConfig => config;
