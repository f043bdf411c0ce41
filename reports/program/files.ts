/** The file accesses of programs that store their data themselves. */

import type { ProgramEvent } from '../../src/core/program-event.ts';
import { moment } from '../format/values.ts';
import type { Action } from './actions.ts';

const mergedMin = 3;
const extentsMax = 6;

const writeOf = ({ event }: Action) => (event?.verb === 'writes' && event.extent !== undefined ? event : undefined);

/** The file to which the action does one of these things. */
export const fileOf = (action: Action | undefined, ...verbs: readonly ProgramEvent['verb'][]): string | undefined =>
  action?.event !== undefined && 'file' in action.event && verbs.includes(action.event.verb)
    ? action.event.file
    : undefined;

/** Consecutive writes of one request to one file share a row, which keeps their order. */
export function withMergedWrites(actions: readonly Action[]): readonly Action[] {
  const runs: [Action, ...Action[]][] = [];
  for (const action of actions) {
    const [run, file] = [runs.at(-1), writeOf(action)?.file];
    const isSame = run?.[0].request === action.request && run[0].node === action.node;
    if (isSame && file !== undefined && writeOf(run[0])?.file === file) run.push(action);
    else runs.push([action]);
  }
  return runs.flatMap((run) => {
    if (run.length < mergedMin) return run;
    const all = run.map((action) => writeOf(action)?.extent);
    const extents = all.length <= extentsMax ? all : [all[0], `${all.length - 2} more writes`, all.at(-1)];
    const whole = `writes ${writeOf(run[0])?.file} (${extents.join(', then ')})`;
    return { ...run[0], text: whole, whole };
  });
}

/** A file that the wrong request did not find, because another request had removed it meanwhile. Null if there is none. */
export function removedMeanwhile(all: readonly Action[], own: readonly Action[]) {
  for (const action of own) {
    const { node, client, request, at } = action;
    const file = fileOf(action, 'does not find');
    if (file === undefined) continue;
    const by = all.findLast((one) => one.node === node && fileOf(one, 'removes') === file && one.at.seq < at.seq);
    if (by === undefined || by.request === request || by.at.seq < (request ?? Infinity)) continue;
    const sentence = `While ${node} served ${client}, a request of ${by.client} removed ${file} at ${moment(by.at.ns)}. ${node} then tried to open that file for ${client}.`;
    return { sentence, by, actions: [by, action] };
  }
  return null;
}
