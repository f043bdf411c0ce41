/**
 * Decides how a service without a model is reset between trials. Restoring its databases is cheap, but leaves what it
 * keeps in memory or in files. That shows when the same calls from the start get other responses, and from then on the
 * service is restarted.
 */

import { canRestore, type ServerSystem } from '../../../../definitions/server.ts';
import { parseInvocation } from '../../../../workloads/service/calls.ts';
import { withReferences } from '../../../../workloads/service/references.ts';
import { resetName } from '../../../../workloads/service/resets.ts';
import { gapMs, responseOf, type Response } from '../../../check/races/calls.ts';
import { authorName } from '../../../check/races/compare.ts';
import type { Clients } from '../../clients/clients.ts';
import type { Call } from '../../clients/threads.ts';

/** A run ends after this many restarts, each of which costs as much as many trials. */
const restartsMax = 20;

/** A response without texts, ids and large numbers, which may be random or depend on the time. */
const outlineOf = (response: Response): string =>
  response.kind !== 'result'
    ? `${response.kind} ${'status' in response ? response.status : ''}`
    : JSON.stringify(response.value, (name, value: unknown) =>
        typeof value === 'string' ||
        /id$|^\$refs$/i.test(name) ||
        authorName.test(name) ||
        Math.abs(Number(typeof value === 'number' && value)) > 1e6
          ? 0
          : value,
      );

export function trialResets(system: ServerSystem, clients: Clients) {
  const hasObjects = system.promises?.each !== undefined;
  const restores = canRestore(system);
  /** By the calls from the start of a trial, the outline of the last response, and whether the service had just started. */
  const seen = new Map<string, { readonly outline: string; readonly isFresh: boolean }>();
  /** Operations whose responses vary even after a restart. */
  const varying = new Set<string>();
  const leaking = new Set<string>();
  let [restarts, isFresh, mustRestart, hasFailed] = [0, true, false, false];
  /** The calls of this trial, as long as they were sequential. */
  let trial: { readonly n: number; readonly text: string }[] | null = [];

  const perform = async (how: 'restore' | 'restart'): Promise<boolean> => {
    const { completion } = await clients.call(clients.threadAt(0) ?? 0, { f: resetName, value: { how } });
    // A replay starts the next call by the clock, and its reset may take a little longer.
    await clients.sleep(5 * gapMs);
    return completion?.type === 'ok';
  };
  const noteLimit = ({ completion }: Call): void => {
    mustRestart ||= completion?.error?.startsWith('429') === true;
  };
  return {
    /** Whether a reset removes all data, and not only the object. */
    isComplete: restores || !hasObjects,
    isExhausted: (): boolean => hasFailed || restarts >= restartsMax,
    async reset(): Promise<void> {
      trial = [];
      isFresh = mustRestart || leaking.size > 0 || (restores ? !(await perform('restore')) : !hasObjects);
      mustRestart = false;
      if (!isFresh) return;
      restarts++;
      hasFailed = !(await perform('restart'));
    },
    /** Takes note of a call that overlapped nothing. */
    onCall(call: Call): void {
      noteLimit(call);
      const { invocation, completion } = call;
      if (trial === null || completion === null || !restores) return;
      const { n, args, drawn = args, user } = parseInvocation(invocation.value);
      const relative = withReferences(drawn, (_f, _nth, other) => trial?.findIndex((one) => one.n === other));
      trial.push({ n, text: JSON.stringify([invocation.f, relative, user]) });
      const [calls, outline] = [trial.map(({ text }) => text).join(), outlineOf(responseOf(completion))];
      const before = seen.get(calls);
      // An error may come from a connection that the fault of an earlier trial has broken.
      if (completion.type !== 'ok') trial = null;
      else if (before === undefined || (isFresh && !before.isFresh)) seen.set(calls, { outline, isFresh });
      else if (before.outline !== outline && !varying.has(invocation.f)) {
        trial = null;
        if (isFresh) leaking.delete(invocation.f);
        (isFresh ? varying : leaking).add(invocation.f);
      }
    },
    /** Takes note of any other call. */
    onRace: (call: Call): void => {
      noteLimit(call);
      trial = null;
    },
  };
}
