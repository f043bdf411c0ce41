/** Hosts in this process record their inputs, with clocks and losses that each test chooses. */

import { expect, it } from 'vitest';
import { inputCollector } from '../../../src/cluster/machines/input-collector.ts';
import { imageOf, type DiskWrite } from '../../../src/cluster/protocol-host/disk-image.ts';
import { newKeys, signatures } from '../../../src/cluster/protocol-host/keys.ts';
import { protocolProcess, type Input } from '../../../src/cluster/protocol-host/process.ts';
import { inputRecorder } from '../../../src/cluster/protocol-host/recorder.ts';
import { checkInvariants } from '../../../src/runner/check/reexecution.ts';
import { simulatedDisk } from '../../../src/sim/engine/disk.ts';
import { unchanged } from '../../../src/sim/engine/events.ts';
import { reexecute } from '../../../src/sim/reexecution/reexecute.ts';
import { normalize } from '../../../src/definitions/definition.ts';
import type { CreateProtocol, Invariant, Json } from '../../../src/definitions/protocol.ts';

const nodes = ['n1', 'n2'];
const keys = newKeys(nodes);
const nothing = (): void => undefined;

/** A node holds a token for 100 ms at most. Timers pass it on, and clients take it and give it back. */
const create: CreateProtocol = (env) => {
  let until = -Infinity;
  const hold = (isHolder: boolean): void => void (until = isHolder ? env.monotonicNow() + 100 : -Infinity);
  return {
    start: ({ values }) => hold(values.get('token') === true),
    onMessage: () => hold(true),
    onTimer(name) {
      hold(false);
      env.send('n2', name === 'impure' ? Math.random() : [env.random(), env.wallNow()]);
    },
    onRequest(id, { f }) {
      hold(f === 'take');
      env.reply(id, { type: 'ok' });
    },
    onSynced: nothing,
    inspect: () => ({ holds: env.monotonicNow() < until }),
  };
};
const oneHolder: Invariant<{ holds: boolean }> = {
  name: 'one-holder',
  promise: 'at most one node holds the token',
  watch: (state) => ({
    onEvent: () => (nodes.every((id) => state.node(id)?.holds === true) ? { reason: 'both hold it', nodes } : null),
  }),
};
const system = normalize({
  name: 'token',
  description: '',
  workloads: [],
  survives: [],
  mutants: [],
  create,
  invariants: [oneHolder],
});
const token: readonly DiskWrite[] = [['put', 'token', true]];
const pass: Input = { kind: 'timer', name: 'pass' };
const message = (number: number): Input => ({ kind: 'message', from: 'n1', id: `n1@0.${number}` });

function recordedRun(limit?: number) {
  const collector = inputCollector(nodes, limit);
  const configs = nodes.map((self) => ({ self, keys: keys.of(self), mutant: null, traitor: null, settings: {} }));
  const inputs = () => ({ ...collector.log, configs });
  /** Returns a function that handles an input at a time. `transmit` gives what arrives of its line. */
  const start = (self: string, startMs: number, disk: readonly DiskWrite[] = []) => {
    let now = 0;
    let line = '';
    const incarnation = `${self}@${startMs}`;
    const recorder = inputRecorder(incarnation, (text) => (line = text));
    const process = protocolProcess(create, {}, incarnation, {
      ...signatures(self, keys.of(self)),
      self,
      peers: nodes,
      send: nothing,
      reply: nothing,
      probe: nothing,
      setTimer: nothing,
      cancelTimer: nothing,
      monotonicNow: () => now,
      wallNow: () => now + 5000,
      disk: simulatedDisk({ onSync: nothing, freeze: unchanged, found: imageOf(disk) }).disk,
    });
    const handle = (atMs: number, input: Input, transmit = (text: string) => text): void => {
      now = atMs;
      recorder.record(input, { monotonicMs: now, wallMs: now + 5000 }, () => process.handle(input));
      recorder.flush();
      collector.takeLine(self, transmit(line));
    };
    handle(startMs, { kind: 'start', disk });
    return handle;
  };
  return {
    collector,
    inputs,
    start,
    n1: start('n1', 0, token),
    n2: start('n2', 0),
    kill: (node: string, atMs: number) =>
      collector.onEvent({ node, at: performance.timeOrigin + atMs, kind: 'exit', name: 'SIGKILL' }),
    verdict: () => checkInvariants({ system, cluster: { inputStreams: inputs }, startMs: performance.timeOrigin }),
  };
}
const take: Input = { kind: 'request', id: 0, request: { f: 'take' }, call: null };

it('a violation has its node, its time and its subject', async () => {
  const { n2, verdict } = recordedRun();
  n2(50, take);
  expect(await verdict()).toMatchObject({
    valid: false,
    broken: [{ name: 'one-holder', node: 'n2', atMs: 50, message: 'both hold it', subject: { nodes } }],
  });
});

it('the clock of an idle node goes on', async () => {
  const { n2, verdict } = recordedRun();
  n2(150, take);
  expect(await verdict()).toMatchObject({ valid: true, inputs: 3 });
});

it('a message is delivered after it was sent, although the receiver’s clock is behind', async () => {
  const { n1, n2, verdict } = recordedRun();
  n1(20, pass);
  n2(10, message(0));
  expect(await verdict()).toMatchObject({ valid: true, inputs: 4 });
});

it('a request follows the responses that clients had by then, although its node’s clock is behind', async () => {
  const run = recordedRun();
  for (const [node, f, atMs] of [
    ['n1', 'give', 20],
    ['n2', 'take', 10],
  ] as const) {
    await run.collector.call({ client: 'process 0', node, request: { f } }, (call) => {
      run[node](atMs, { kind: 'request', id: 0, request: { f }, call: call ?? null });
      return Promise.resolve({ type: 'ok' });
    });
  }
  expect(await run.verdict()).toMatchObject({ valid: true, inputs: 4 });
});

it('a node that is killed in mid-line is down, and restarts from the disk that it really found', async () => {
  const { n1, n2, kill, start, verdict } = recordedRun();
  n1(5, pass, (line) => line.slice(0, -9));
  kill('n1', 6);
  n2(10, take);
  expect(await verdict()).toMatchObject({ valid: true });
  start('n1', 20, token);
  expect(await verdict()).toMatchObject({ valid: false, broken: [{ node: 'n1', atMs: 20 }] });
});

it.each(['n1', 'n2'] as const)(
  'a lost input gives no verdict, if the next input of %s shows the loss',
  async (node) => {
    const run = recordedRun();
    run.n1(5, pass, () => '');
    run[node](10, node === 'n1' ? pass : message(0));
    const verdict = await run.verdict();
    expect(verdict?.valid).toBe('unknown');
    expect(verdict?.reason).toContain('inputs of n1 did not arrive');
  },
);

it('the end of a run waits for inputs that are on their way', async () => {
  const { n2, collector, verdict } = recordedRun();
  setImmediate(() => n2(50, take));
  await collector.close((node) => Promise.resolve(node === 'n2' ? { incarnation: 'n2@0', inputs: 2 } : null));
  expect(await verdict()).toMatchObject({ valid: false });
});

it('a protocol that is not deterministic gets no verdict', async () => {
  const { n1, verdict } = recordedRun();
  n1(5, { kind: 'timer', name: 'impure' });
  const result = await verdict();
  expect(result?.valid).toBe('unknown');
  expect(result?.reason).toContain('n1 handled the timer impure differently');
});

it('a run that outgrows the record says how much of it was checked', async () => {
  const { n1, verdict } = recordedRun(1000);
  for (let i = 0; i < 20; i++) n1(1, pass);
  const result = await verdict();
  expect(result?.valid).toBe(true);
  expect(result?.warning).toContain('size limit');
});

it('the record is compressed, so a violation is found after more text than its limit', async () => {
  const { n1, n2, verdict } = recordedRun(300_000);
  for (let i = 0; i < 3000; i++) {
    n1(i, pass);
    n2(i, message(i));
  }
  n1(3000, take);
  expect(await verdict()).toMatchObject({ valid: false, inputs: 6003, broken: [{ node: 'n1', atMs: 3000 }] });
});

it('the trace has the messages, and marks those that never arrived', async () => {
  const { n1, n2, inputs } = recordedRun();
  n1(5, pass);
  n1(500, pass);
  n2(501, message(1));
  const events: [string, Json | undefined][] = [];
  await reexecute(
    system,
    inputs(),
    () =>
      ({ kind, detail }) =>
        events.push([kind, detail]),
  );
  expect(events.map(([kind]) => kind).join(' ')).toBe('start start timer send drop timer send deliver');
  expect(events.at(-1)?.[1]).toEqual([expect.any(Number), 5500]);
});
