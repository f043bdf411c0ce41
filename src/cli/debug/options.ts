/** The options of `clew debug`. */

import type { OpenOptions } from '../../runner/replay/replay.ts';
import type { Moment } from '../../runner/replay/stopped-replay.ts';

export const debuggerNames = ['gdb', 'dlv', 'inspector'] as const;

export interface DebugOptions extends OpenOptions {
  readonly run: string;
  readonly at: Moment;
  readonly node?: string;
  readonly stacks?: boolean;
  readonly disk?: string;
  readonly debugger?: (typeof debuggerNames)[number];
  readonly port?: number;
  readonly process?: string;
  readonly symbols?: string;
  /** For the debugger. */
  readonly args: readonly string[];
}

/** Standard output is the debugger's, and has the stacks. */
