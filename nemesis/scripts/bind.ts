/** Checks a script, and looks up its faults in a system. */

import { UsageError } from '../../src/core/errors.ts';
import { random } from '../../src/core/random.ts';
import { baseName } from '../../src/history/nemesis-record.ts';
import type { FaultKind, FaultScript, ScriptedFault, ScriptStep } from '../fault.ts';
import { shapeNames } from '../selection/shape.ts';

/** The time before the first step and after the last, in any schedule. */
const marginMs = 1500;

/** Any other fault is returned as it is. `find` throws a UsageError for a fault that the system lacks. */
export function boundScript(kind: FaultKind, find: (fault: string | FaultKind) => FaultKind): FaultKind {
  const { script } = kind;
  if (script === undefined) return kind;
  const { faults, lengthMs } = timelineOf(script, find);
  const kinds = faults.map((fault) => fault.kind);
  return {
    ...kind,
    bound: { faults, lengthMs, repeats: script.repeats === true },
    needs: [...new Set(kinds.flatMap(({ needs }) => needs))],
    isSolitary: true,
    isForCampaigns: true,
    takesMs: lengthMs + marginMs,
    shapes: (nodes, capabilities) =>
      kinds.every((one) => one.shapes(nodes, capabilities).length > 0) ? ['script'] : [],
  };
}

/** The faults with those of their scripts, which are the ones that a history has. */
export const withScriptedKinds = (kinds: readonly FaultKind[]): readonly FaultKind[] => [
  ...new Map(
    kinds.flatMap((kind) => kind.bound?.faults.map((fault) => fault.kind) ?? kind).map((kind) => [kind.name, kind]),
  ).values(),
];

function timelineOf({ name, steps }: FaultScript, find: Parameters<typeof boundScript>[1]) {
  const faults: ScriptedFault[] = [];
  let active: (Omit<ScriptedFault, 'order' | 'toMs'> & { readonly position: number })[] = [];
  let position = 0;
  let nowMs = 0;
  const end = (ending: typeof active): void => {
    for (const { position: start, ...fault } of ending.toReversed())
      faults.push({ ...fault, order: [start, position++], toMs: nowMs });
    active = active.filter((fault) => !ending.includes(fault));
  };
  for (const [index, step] of steps.entries()) {
    const refuse = (why: string): never => {
      throw new UsageError(`step ${index + 1} of the script ${name} ${why}`);
    };
    checkStep(step, refuse);
    const { start, at, forS, stop, waitS } = step;
    if (start !== undefined) {
      if (typeof start !== 'string' && start.script !== undefined) refuse('starts a script: copy its steps');
      const kind = find(start);
      if (kind.isInborn === true) refuse(`starts ${kind.name}, which only a node's own start can`);
      if (at !== undefined && at !== 'follower' && position === 0) refuse('has "at", but no fault comes before it');
      if (at !== undefined && !canBeAimed(kind)) refuse(`has "at", but ${kind.name} chooses its nodes itself`);
      // The follower could lack the role that such a name asks for.
      if (at === 'follower' && kind.name.replace(/:one$/, '') !== baseName(kind.name))
        refuse(`aims at a follower, but ${kind.name} names its nodes: write "${baseName(kind.name)}"`);
      active.push({ kind, fromMs: nowMs, position: position++, ...(at && { at }) });
    }
    nowMs += 1000 * (forS ?? waitS ?? 0);
    if (forS !== undefined) end(active.slice(-1));
    if (stop === undefined) continue;
    const ending = active.filter(({ kind }) => ['all', kind.name, baseName(kind.name)].includes(stop));
    if (ending.length === 0) refuse(`stops ${stop}, which is not active`);
    end(ending);
  }
  end(active);
  if (faults.length === 0) throw new UsageError(`the script ${name} starts no fault`);
  if (nowMs === 0) throw new UsageError(`the script ${name} takes no time: give a step "forS" or "waitS"`);
  return { faults: faults.sort((a, b) => a.order[0] - b.order[0]), lengthMs: nowMs };
}

function checkStep({ start, at, forS, stop, waitS }: ScriptStep, refuse: (why: string) => never): void {
  if ([start, stop, waitS].filter((field) => field !== undefined).length !== 1)
    refuse('needs exactly one of "start", "stop" and "waitS"');
  if (start === undefined && (at ?? forS) !== undefined) refuse('has "at" or "forS" without "start"');
  const seconds = forS ?? waitS ?? 0;
  if (!Number.isFinite(seconds) || seconds < 0) refuse(`waits for ${seconds} s`);
}

function canBeAimed(kind: FaultKind): boolean {
  if (!shapeNames(kind).includes('one')) return false;
  const plan = kind.draw(random(0, 'script'), ['n1', 'n2', 'n3'], 'one');
  return 'nodes' in plan || 'groups' in plan;
}
