/** Chooses between an installed server, which the simulator runs as a Linux program, and its stand-in. */

import type { NeededServer, Runs, ServerNode } from '../../definitions/server.ts';
import { findTool } from '../../cluster/tools.ts';
import { UsageError } from '../../core/errors.ts';
import { whyNoLinux } from '../../core/linux-support.ts';
import type { ServerFinding } from './description.ts';

type Simulated = NonNullable<NeededServer['simulated']>;

/** Whether the simulator can run this program here: with its path, or with the reason why not. */
export function findNative(program: string): Pick<ServerFinding, 'there' | 'detail'> {
  const path = findTool(program);
  if (path === null) return { there: false, detail: `${program} is not installed, or not in PATH` };
  const why = whyNoLinux();
  return { there: why === null, detail: why ?? path };
}

export interface Choice {
  /** The setting that makes the choice. */
  readonly setting: string;
  readonly program: string;
  readonly installed: Runs;
  readonly standIn: Simulated;
}

/**
 * The installed server runs only where the setting asks for it. As a Linux program it takes two to three times the
 * CPU time of its stand-in, so a default campaign would find less.
 */
export function installedOrStandIn({ setting, program, installed, standIn }: Choice): Simulated {
  const isInstalled = ({ [setting]: value = 'stand-in' }: ServerNode['settings']): boolean => {
    if (value === 'installed' || value === 'stand-in') return value === 'installed';
    throw new UsageError(`the setting ${setting} must be installed or stand-in, not ${JSON.stringify(value)}`);
  };
  const formOf = ({ settings }: ServerNode): Runs => (isInstalled(settings) ? installed : standIn);
  return {
    checksSettings: true,
    async load(settings = {}) {
      if (!isInstalled(settings)) return standIn.load?.(settings);
      const { there, detail } = findNative(program);
      if (there) return null;
      throw new UsageError(
        `the run needs the installed ${program}, but ${detail}; without --set ${setting}=installed, its stand-in runs`,
      );
    },
    prepare: (node) => formOf(node).prepare?.(node) ?? [],
    run: (node) => formOf(node).run?.(node) ?? [],
  };
}
