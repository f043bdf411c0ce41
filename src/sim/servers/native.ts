/** Chooses between an installed server, which the simulator runs as a Linux program, and its stand-in. */

import type { NeededServer, Runs, ServerNode } from '../../../systems/server.ts';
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
  /** The setting that records the choice in a plan. */
  readonly setting: string;
  readonly program: string;
  readonly installed: Runs;
  readonly standIn: Simulated;
}

/**
 * New runs use the installed server where the simulator can, unless `CLEW_STAND_INS` is set. A plan without the setting
 * uses the stand-in: it predates the setting, or comes from a machine without the server.
 */
export function installedOrStandIn({ setting, program, installed, standIn }: Choice): Simulated {
  const isInstalled = (settings: ServerNode['settings']): boolean => settings[setting] === 'installed';
  const formOf = ({ settings }: ServerNode): Runs => (isInstalled(settings) ? installed : standIn);
  return {
    checksSettings: true,
    chosen(given) {
      const isFree = !(setting in given) && (process.env['CLEW_STAND_INS'] ?? '') === '';
      return isFree && findNative(program).there ? { [setting]: 'installed' } : {};
    },
    async load(settings = {}) {
      if (!isInstalled(settings)) return standIn.load?.(settings);
      const { there, detail } = findNative(program);
      if (there) return null;
      throw new UsageError(
        `the run needs the installed ${program}, but ${detail}; --set ${setting}=stand-in gives a different run`,
      );
    },
    prepare: (node) => formOf(node).prepare?.(node) ?? [],
    run: (node) => formOf(node).run?.(node) ?? [],
  };
}
