/** Feeds scripted events to the checks of service. No run takes place, so a case costs a millisecond. */

import { ClusterView } from '../../../../nemesis/scenarios/view.ts';
import { serviceWatch } from '../../../../src/runner/watch/service/watch.ts';
import { timeoutsOf } from '../../../../src/runner/plan/timeouts.ts';
import { optionalChecks } from '../../../../src/store/rules.ts';
import { register } from '../../../../src/workloads/register.ts';

export const nodes = ['n1', 'n2', 'n3'];

export interface Call {
  readonly f: string;
  readonly key: string;
  readonly node: string;
  /** Seconds since the start. */
  readonly s: number;
}

interface Options {
  /** Of the definition. */
  readonly fields?: object;
  readonly workload?: object;
  readonly plan?: object;
  /** Optional checks that the run lacks. */
  readonly without?: readonly string[];
}

export function scripted({ fields = {}, workload = {}, plan = {}, without = [] }: Options = {}) {
  const system = { systemKind: 'servers', survives: [], client: () => ({}), ...fields } as never;
  const checks = optionalChecks.filter((name) => !without.includes(name));
  const down = new Set<string>();
  const never = () => false;
  const target = {
    isCut: never,
    isPartitioned: never,
    hasBlackhole: never,
    isOff: never,
    state: (node: string) => ({ status: down.has(node) ? 'dead' : 'running' }),
  };
  const view = new ClusterView(nodes, target as never, ({ f }) => f === 'write');
  const run = {
    plan: { version: 9, workload: 'register', nodes, concurrency: 3, progress: null, course: drawn, ...plan },
    underTest: { system, workload: { ...register, ...workload }, faults: [] },
    cluster: { faults: {} },
    rules: { checks },
    timeouts: timeoutsOf(system),
    supports: { runPrograms: true, observeService: true },
    faults: { target },
  };
  const service = serviceWatch(
    run as never,
    { view, tiers: [view], groups: [{ nodes }], outages: { isPartitioned: () => false } } as never,
    () => undefined,
  );
  let nowMs = 0;
  let index = 0;
  let calls = 0;
  const record = (event: object): void => {
    const operation = { index: index++, time: nowMs * 1e6, value: null, ...event } as never;
    view.onOperation(operation);
    service.onOperation?.(operation);
  };
  const event = (node: string, kind: string, name = kind, detail?: unknown): void => {
    view.onNodeEvent({ node, kind, name, detail });
    service.onNodeEvent?.({ node, kind, name, detail, at: nowMs } as never, nowMs);
  };
  const nemesis = (f: string, value: object): void => {
    record({ process: 'nemesis', type: 'invoke', f });
    record({ process: 'nemesis', type: 'info', f, value });
  };
  const call = (f: string, node: string, key: string, error?: string, process = nodes.indexOf(node)): void => {
    record({ process, type: 'invoke', f, key, node });
    record({ process, type: error === undefined ? 'ok' : 'fail', f, key, node, error });
  };
  return {
    ...service,
    nowMs: () => nowMs,
    event,
    nemesis,
    call,
    wait: (seconds: number) => void (nowMs += 1000 * seconds),
    status: (node: string) => service.restarts.onStatus(node, nowMs),
    /** A read and a write at each node, four times a second. */
    until(endS: number, refuses: (call: Call) => boolean = () => false): void {
      while (nowMs < 1000 * endS) {
        nowMs += 250;
        const key = `k${calls++ % 3}`;
        for (const node of nodes)
          for (const f of ['write', 'read'])
            call(f, node, key, down.has(node) || refuses({ f, key, node, s: nowMs / 1000 }) ? 'refused' : undefined);
      }
    },
    /** A fault that is over at once. */
    blip(): void {
      nemesis('start-packet', { id: 0, shape: 'loss' });
      nemesis('stop-packet', { id: 0 });
    },
    kill(node: string): void {
      down.add(node);
      event(node, 'exit');
      nemesis('start-kill', { id: node, shape: 'one' });
    },
    restart(node: string): void {
      down.delete(node);
      event(node, 'start');
      nemesis('stop-kill', { id: node });
    },
  };
}

const drawn = { kind: 'drawn', nemesis: 'timed', lasting: [] };
export type Script = ReturnType<typeof scripted>;
