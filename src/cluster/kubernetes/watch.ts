/** Follows the pods that a selector matches, and their events. A watch that breaks is started again. */

import { setTimeout as sleep } from 'node:timers/promises';
import { attempt, messageOf, RunError } from '../../core/errors.ts';
import type { Kubectl } from './kubectl.ts';
import type { Pod } from './pod-status.ts';

/** A connection that has broken silently is noticed when the API server fails to end it in time. */
const watchS = 60;
const silentAfterMs = 1000 * (watchS + 10);
const retryMs = 1000;
/** Without news of the pods for this long, faults may miss their targets. */
const givesUpAfterMs = 60_000;

interface Listed {
  readonly metadata: { readonly uid: string };
}

interface List<Item> {
  readonly metadata: { readonly resourceVersion: string };
  readonly items: readonly Item[];
}

interface WatchListener<Item> {
  /** Gets all items at the start, and after each change. */
  readonly onItems: (items: readonly Item[]) => void;
  /** The API server has not answered for long. The watch has ended. */
  readonly onLost: (error: RunError) => void;
}

/** The API server divides a list into pages only if the request has a `limit`. */
export const listPods = async (kubectl: Kubectl, selector: string): Promise<readonly Pod[]> =>
  (await kubectl.get<List<Pod>>('pods', { labelSelector: selector })).items;

/** Lists the items, and follows their changes until the API server ends the watch. */
async function watchOnce<Item extends Listed>(
  kubectl: Kubectl,
  [resource, filter]: readonly [string, Readonly<Record<string, string>>],
  onItems: WatchListener<Item>['onItems'],
  signal: AbortSignal,
): Promise<void> {
  const list = await kubectl.get<List<Item>>(resource, filter);
  if (signal.aborted) return;
  const items = new Map(list.items.map((item) => [item.metadata.uid, item]));
  onItems([...items.values()]);
  const { resourceVersion } = list.metadata;
  const path = kubectl.path(resource, { ...filter, watch: '1', resourceVersion, timeoutSeconds: String(watchS) });
  const { ended, stop } = kubectl.stream(['get', '--raw', path], (line) => {
    const change = attempt(() => JSON.parse(line) as { readonly type: string; readonly object: Item } | null, null);
    if (change === null || change.type === 'ERROR') stop();
    else if (change.type === 'DELETED') items.delete(change.object.metadata.uid);
    else items.set(change.object.metadata.uid, change.object);
    if (!signal.aborted) onItems([...items.values()]);
  });
  const timer = setTimeout(stop, silentAfterMs);
  signal.addEventListener('abort', stop);
  await ended;
  clearTimeout(timer);
  signal.removeEventListener('abort', stop);
}

async function watch<Item extends Listed>(
  kubectl: Kubectl,
  what: Parameters<typeof watchOnce>[1],
  { onItems, onLost }: WatchListener<Item>,
  signal: AbortSignal,
): Promise<void> {
  let heardAtMs = performance.now();
  while (!signal.aborted) {
    const beganMs = performance.now();
    try {
      await watchOnce(kubectl, what, onItems, signal);
      heardAtMs = performance.now();
    } catch (thrown) {
      if (performance.now() - heardAtMs > givesUpAfterMs) {
        onLost(new RunError(`lost the connection to Kubernetes: ${messageOf(thrown)}`));
        return;
      }
    }
    await sleep(Math.max(0, beganMs + retryMs - performance.now()), null, { ref: false });
  }
}

export function watchPods(kubectl: Kubectl, selector: string, listener: WatchListener<Pod>, signal: AbortSignal): void {
  void watch(kubectl, ['pods', { labelSelector: selector }], listener, signal);
}

interface PodEvent extends Listed {
  readonly metadata: { readonly uid: string; readonly resourceVersion: string };
  readonly involvedObject: { readonly name: string; readonly fieldPath?: string };
  readonly type: string;
  readonly reason: string;
  readonly message: string;
}

/** Passes on each new event of a pod in the namespace, except those of Clew's own containers. */
export function watchEvents(kubectl: Kubectl, onEvent: (pod: string, text: string) => void, signal: AbortSignal): void {
  let seen: ReadonlySet<string> | null = null;
  const onItems = (events: readonly PodEvent[]): void => {
    for (const { metadata, involvedObject, type, reason, message } of events) {
      const isOwn = involvedObject.fieldPath?.startsWith('spec.ephemeralContainers') === true;
      if (seen?.has(metadata.resourceVersion) === false && !isOwn)
        onEvent(involvedObject.name, `${type === 'Warning' ? 'warning: ' : ''}${reason}: ${message}`);
    }
    seen = new Set(events.map(({ metadata }) => metadata.resourceVersion));
  };
  // The watch of the pods reports a lost connection.
  const listener = { onItems, onLost: () => undefined };
  void watch(kubectl, ['events', { fieldSelector: 'involvedObject.kind=Pod' }], listener, signal);
}
