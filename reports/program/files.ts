/** The file accesses of programs that store their data themselves. */

import { moment } from '../format/values.ts';
import type { Action } from './actions.ts';

const mergedMin = 3;
const extentsMax = 6;

const writeOf = ({ kind, whole }: Action) =>
  kind === 'touches' ? /^writes (?<file>.+) \((?<extent>[^()]*)\)$/.exec(whole)?.groups : undefined;

/** Consecutive writes of one request to one file share a row, which keeps their order. */
export function withMergedWrites(actions: readonly Action[]): readonly Action[] {
  const runs: [Action, ...Action[]][] = [];
  for (const action of actions) {
    const [run, file] = [runs.at(-1), writeOf(action)?.['file']];
    const isSame = run?.[0].request === action.request && run[0].node === action.node;
    if (isSame && file !== undefined && writeOf(run[0])?.['file'] === file) run.push(action);
    else runs.push([action]);
  }
  return runs.flatMap((run) => {
    if (run.length < mergedMin) return run;
    const all = run.map((action) => writeOf(action)?.['extent']);
    const extents = all.length <= extentsMax ? all : [all[0], `${all.length - 2} more writes`, all.at(-1)];
    const whole = `writes ${writeOf(run[0])?.['file']} (${extents.join(', then ')})`;
    return { ...run[0], text: whole, whole };
  });
}

/** A file that the wrong request did not find, because another request had removed it meanwhile. Null if there is none. */
export function removedMeanwhile(all: readonly Action[], own: readonly Action[]) {
  for (const { kind, whole, node, client, request, at } of own) {
    const file = kind === 'touches' ? /^does not find (.+)$/.exec(whole)?.[1] : undefined;
    if (file === undefined) continue;
    const by = all.findLast((one) => one.node === node && one.whole === `removes ${file}` && one.at.seq < at.seq);
    if (by === undefined || by.request === request || by.at.seq < (request ?? Infinity)) continue;
    const sentence = `While ${node} served ${client}, a request of ${by.client} removed ${file} at ${moment(by.at.ns)}. ${node} then tried to open that file for ${client}.`;
    return { sentence, by };
  }
  return null;
}
