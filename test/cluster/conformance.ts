/**
 * The conformance tests that every cluster must pass. They use a probe system whose nodes do what each request says.
 */

import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect } from 'vitest';

import type { Json, NodeId, Response } from '../../src/definitions/protocol.ts';
import { type Cluster, type ClusterOptions, NoAnswer, type NodeEvent } from '../../src/cluster/cluster.ts';
import { RefusedToStart } from '../../src/cluster/faults.ts';
import { lookAt, machineConformance, silentMs } from './machine-conformance.ts';
import { beatEveryMs, type ProbeWrite, system } from './probe-system.ts';

const nodes = ['n1', 'n2', 'n3'] as const;
const [a, b, c] = nodes;
const requestTimeoutMs = 20_000;

/** Declares the suite for the clusters that `make` makes; `runId` is theirs. */
export function conformance(name: string, runId: string, make: (options: ClusterOptions) => Cluster): void {
  describe(`a ${name} cluster`, () => {
    const events: NodeEvent[] = [];
    let cluster: Cluster;

    /** What `node` answers to a request of the probe system. */
    const ask = async (node: NodeId, f: string, key?: string, value?: Json): Promise<Response> => {
      const connection = cluster.connect(node);
      try {
        const request = { f, ...(key === undefined ? {} : { key }), ...(value === undefined ? {} : { value }) };
        return await connection.request(request, requestTimeoutMs);
      } finally {
        connection.close();
      }
    };
    const value = async (...request: Parameters<typeof ask>): Promise<Json> => {
      const response = await ask(...request);
      if (response.type !== 'ok') throw new Error(`${JSON.stringify(request)}: ${JSON.stringify(response)}`);
      return response.value ?? null;
    };
    const looking = lookAt(() => cluster);
    const { check, observation, eventually, heard, allHear, restart } = looking;
    const inboxOf = async (node: NodeId, marker: string): Promise<readonly Json[]> =>
      ((await value(node, 'inbox')) as readonly (readonly [NodeId, Json])[]).filter(([, payload]) =>
        JSON.stringify(payload).includes(marker),
      );

    beforeAll(async () => {
      cluster = make({
        deployment: {
          system,
          module: fileURLToPath(new URL('probe-system.ts', import.meta.url)),
          mutant: null,
          settings: {},
        },
        runId,
        nodes,
        seed: 1,
        directory: null,
      });
      cluster.onEvent((event) => events.push(event));
      await cluster.drive(() => cluster.start());
    });
    afterAll(() => cluster.stop());

    machineConformance({
      ...looking,
      events,
      cluster: () => cluster,
      async write(node, number) {
        await value(node, 'write', '-', [['put', 'kept', number]]);
        await value(node, 'sync');
      },
      kept: async (node) => ((await value(node, 'recovered')) as { readonly values: { kept: Json } }).values.kept,
    });

    describe('responses', () => {
      check('are what the protocol replies, whatever the type', async () => {
        const responses: Response[] = [
          { type: 'ok', value: { nested: [1, null, 'zwölf <b>', true] } },
          { type: 'fail', error: 'mismatch' },
          { type: 'info', error: 'who knows' },
          { type: 'redirect', leader: b },
          { type: 'redirect', leader: null },
        ];
        for (const response of responses) {
          expect(await ask(a, 'answer', '-', response as unknown as Json)).toEqual(response);
        }
      });

      check('are the first reply to a request, and later ones are ignored', async () => {
        expect(await value(a, 'answer-twice')).toBe('first');
      });

      check('that time out leave the outcome unknown', async () => {
        const connection = cluster.connect(a);
        const error = await connection.request({ f: 'hear-no-more' }, 200).catch((thrown: unknown) => thrown);
        expect(error).toBeInstanceOf(NoAnswer);
        expect(error).toMatchObject({ sent: true });
        // The line is usable again: what was asked before does not answer in place of what is asked now.
        expect(await connection.request({ f: 'answer-twice' }, requestTimeoutMs)).toEqual({
          type: 'ok',
          value: 'first',
        });
        connection.close();
      });

      check('never come from a dead node, whose requests count as not sent', async () => {
        const connection = cluster.connect(c);
        await connection.request({ f: 'beats' }, requestTimeoutMs);
        await cluster.faults.kill(c);
        // The line may need one request to find out that its other end is gone.
        await connection.request({ f: 'beats' }, 1_000).catch(() => undefined);
        const error = await connection.request({ f: 'beats' }, 1_000).catch((thrown: unknown) => thrown);
        expect(error).toBeInstanceOf(NoAnswer);
        expect(error).toMatchObject({ sent: false });
        await cluster.faults.start(c);
        expect(await connection.request({ f: 'answer-twice' }, requestTimeoutMs)).toEqual({
          type: 'ok',
          value: 'first',
        });
        connection.close();
      });
    });

    describe('signatures', () => {
      const order = { to: b, amounts: [1, 2.5, null], note: 'zwölf' };
      const verify = (signer: string, signed: Json, signature: Json): Promise<Json> =>
        value(c, 'verify', signer, [signed, signature]);

      check('verify for their signer and an equal value, at every node and after a restart', async () => {
        const signature = await value(a, 'sign', '-', order);
        await restart(a);
        expect(await value(a, 'sign', '-', order)).toBe(signature);
        expect(await verify(a, { note: 'zwölf', amounts: [1, 2.5, null], to: b }, signature)).toBe(true);
        expect(await verify(b, order, signature)).toBe(false);
        expect(await verify('7', order, signature)).toBe(false);
        expect(await verify(a, { ...order, amounts: [2.5, 1, null] }, signature)).toBe(false);
        expect(await verify(a, order, '')).toBe(false);
      });

      check('of a client verify for that client', async () => {
        const signature = cluster.sign('7', order);
        expect(await verify('7', order, signature)).toBe(true);
        expect(await verify('8', order, signature)).toBe(false);
        expect(await verify(a, order, signature)).toBe(false);
      });

      check('digests are equal for equal values only', async () => {
        const values = [
          order,
          { ...order, to: c },
          [order],
          [],
          {},
          null,
          0,
          false,
          '',
          '0',
          [0],
          0.5,
          2 ** 32,
          [[], 1],
          [[1]],
        ];
        const digests = await Promise.all(values.map((each) => value(a, 'digest', '-', each)));
        expect(new Set(digests).size).toBe(values.length);
        expect(await value(b, 'digest', '-', { note: 'zwölf', amounts: [1, 2.5, null], to: b })).toBe(digests[0]);
      });
    });

    describe('timers', () => {
      const firedAt = async (prefix: string): Promise<readonly Json[]> =>
        ((await value(a, 'fired')) as readonly string[]).filter((timer) => timer.startsWith(prefix));

      // The next request must arrive before such a timer fires, also on a busy machine.
      const laterMs = 800;
      const untilFired = (prefix: string, count: number) =>
        eventually(
          () => firedAt(prefix),
          (fired) => fired.length >= count,
        );

      check('fire once, in the order of their times', async () => {
        await value(a, 'set-timer', 'once-late', laterMs);
        await value(a, 'set-timer', 'once-early', 40);
        await untilFired('once', 2);
        expect(await firedAt('once')).toEqual(['once-early', 'once-late']);
      });

      check('are replaced by a later one of the same name', async () => {
        await value(a, 'set-timer', 'replaced', laterMs);
        await value(a, 'set-timer', 'replaced', 60_000);
        await cluster.clock.sleep(laterMs + 100);
        expect(await firedAt('replaced')).toEqual([]);
        await value(a, 'set-timer', 'replaced', 40);
        expect(await untilFired('replaced', 1)).toEqual(['replaced']);
      });

      check('do not fire when cancelled', async () => {
        await value(a, 'set-timer', 'cancelled', laterMs);
        await value(a, 'cancel-timer', 'cancelled');
        await value(a, 'cancel-timer', 'never-set');
        await cluster.clock.sleep(laterMs + 100);
        expect(await firedAt('cancelled')).toEqual([]);
      });

      check('do not survive the process', async () => {
        await value(a, 'set-timer', 'forgotten', 300);
        await restart(a);
        await cluster.clock.sleep(500);
        expect(await firedAt('forgotten')).toEqual([]);
      });
    });

    describe('messages', () => {
      check('arrive unchanged, with their sender', async () => {
        const payload = { marker: 'arrives', deep: [[], {}, 1.5, 'ü'] };
        await eventually(
          async () => {
            await value(a, 'send', b, payload);
            return inboxOf(b, 'arrives');
          },
          (inbox) => inbox.length > 0,
        );
        expect((await inboxOf(b, 'arrives'))[0]).toEqual([a, payload]);
        expect(await inboxOf(c, 'arrives')).toEqual([]);
      });

      check('that are large arrive too', async () => {
        await eventually(
          () => heard(c, b),
          (ms) => ms < silentMs,
        );
        await value(b, 'send', c, { marker: 'large', text: 'x'.repeat(300_000) });
        const inbox = await eventually(
          () => inboxOf(c, 'large'),
          (found) => found.length > 0,
        );
        expect(JSON.stringify(inbox[0])).toHaveLength(
          JSON.stringify([b, { marker: 'large', text: '' }]).length + 300_000,
        );
      });
    });

    describe('disks', () => {
      const write = (node: NodeId, ...writes: readonly ProbeWrite[]) => value(node, 'write', '-', writes);

      check('keep what was synced, and lose what was not, when the process is killed', async () => {
        await write(b, ['put', 'term', 3], ['append', 'log', 'x'], ['append', 'log', { y: 1 }]);
        await value(b, 'sync');
        await write(b, ['put', 'term', 4], ['append', 'log', 'never synced']);
        await restart(b);
        expect(await value(b, 'recovered')).toMatchObject({
          values: { term: 3 },
          logs: { log: { first: 0, records: ['x', { y: 1 }] } },
        });
      });

      check('truncate and trim by position, and append after what is left', async () => {
        await write(b, ...['0', '1', '2', '3', '4'].map((record): ProbeWrite => ['append', 'cut', record]));
        await write(b, ['truncate', 'cut', 4], ['trim', 'cut', 2], ['append', 'cut', 'new 4']);
        await write(b, ['append', 'emptied', 'gone'], ['trim', 'emptied', 7], ['append', 'emptied', 'at 7']);
        await value(b, 'sync');
        await restart(b);
        expect(await value(b, 'recovered')).toMatchObject({
          logs: {
            cut: { first: 2, records: ['2', '3', 'new 4'] },
            emptied: { first: 7, records: ['at 7'] },
          },
        });
      });

      check('complete syncs in the order in which they were requested', async () => {
        const before = Number(await value(b, 'sync'));
        const connection = cluster.connect(b);
        const others = [cluster.connect(b), cluster.connect(b)];
        await write(b, ['put', 'order', 1]);
        const results = await Promise.all(
          [connection, ...others].map((each) => each.request({ f: 'sync' }, requestTimeoutMs)),
        );
        const numbers = results.map((result) => (result.type === 'ok' ? Number(result.value) : NaN));
        expect(numbers.toSorted((x, y) => x - y)).toEqual([before + 1, before + 2, before + 3]);
        for (const each of [connection, ...others]) each.close();
      });
    });

    describe('disks with faults', () => {
      check('complete no sync while they stall, if supported', async () => {
        const { disk } = cluster.faults;
        if (disk === undefined) return;
        await disk(b, [{ kind: 'stall' }]);
        let synced = false;
        const sync = value(b, 'sync').then(() => (synced = true));
        await cluster.clock.sleep(500);
        expect(synced).toBe(false);
        expect((await observation(b)).disk?.waitingMs).toBeGreaterThan(400);
        await disk(b, []);
        await sync;
      });

      check('take longer for each sync while they are slow, also after a restart, if supported', async () => {
        const { disk, kill, start } = cluster.faults;
        if (disk === undefined) return;
        await disk(b, [{ kind: 'slow', syncMs: 200 }]);
        await kill(b);
        await start(b);
        await value(b, 'sync');
        expect((await observation(b)).disk?.lastSyncMs).toBeGreaterThanOrEqual(200);
        await disk(b, []);
      });

      check('end the process when a sync fails, if supported', async () => {
        const { disk } = cluster.faults;
        if (disk === undefined) return;
        await disk(b, [{ kind: 'io-error' }]);
        const connection = cluster.connect(b);
        const error = await connection.request({ f: 'sync' }, 1_000).catch((thrown: unknown) => thrown);
        connection.close();
        expect(error).toMatchObject({ name: 'NoAnswer', sent: true });
        expect(await cluster.faults.observe(b)).toBeNull();
        await disk(b, []);
        await cluster.faults.start(b);
        expect(await value(b, 'answer-twice')).toBe('first');
      });
    });

    describe('processes', () => {
      check('do nothing while paused, and resume where they were', async () => {
        const { incarnation } = await observation(a);
        await cluster.faults.pause(a);
        expect(await cluster.faults.observe(a)).toBeNull();
        expect(cluster.faults.isUp?.(a)).toBe(true);
        const connection = cluster.connect(a);
        const error = await connection.request({ f: 'beats' }, 200).catch((thrown: unknown) => thrown);
        expect(error).toMatchObject({ name: 'NoAnswer', sent: true });
        connection.close();
        await cluster.clock.sleep(1_000);
        const before = Number(await value(b, 'beats'));
        await eventually(
          () => value(b, 'beats'),
          (beats) => Number(beats) > before,
        );
        await cluster.faults.resume(a);
        const seen = await observation(a);
        expect(seen.incarnation).toBe(incarnation);
        // All the beats of the time that it stood still are one late beat.
        const at = cluster.clock.now();
        const resumed = Number(await value(a, 'beats'));
        await cluster.clock.sleep(10 * beatEveryMs);
        const beats = Number(await value(a, 'beats')) - resumed;
        expect(beats).toBeLessThanOrEqual((cluster.clock.now() - at) / beatEveryMs + 2);
      });

      check('log their probes, and show the last value of each', async () => {
        await value(a, 'probe', 'role', 'follower');
        await value(a, 'probe', 'role', 'leader');
        await value(a, 'probe', 'commit', 17);
        expect((await observation(a)).probes).toMatchObject({ role: 'leader', commit: 17 });
        const logged = () =>
          events.filter((event) => event.node === a && event.kind === 'probe' && event.name === 'role');
        await eventually(
          () => Promise.resolve(logged().length),
          (count) => count >= 2,
        );
        expect(logged().map((event) => event.detail)).toEqual(['follower', 'leader']);
        // A gauge changes with every command: it is kept, not logged.
        expect(events.some((event) => event.kind === 'probe' && event.name === 'commit')).toBe(false);
        const at = logged()[0]?.at ?? 0;
        expect(Math.abs(cluster.clock.now() - at)).toBeLessThan(5_000);
      });

      check('that throw report a crash and exit', async () => {
        const connection = cluster.connect(c);
        const error = await connection.request({ f: 'break', key: 'rule 7' }, 1_500).catch((thrown: unknown) => thrown);
        connection.close();
        expect(error).toMatchObject({ name: 'NoAnswer', sent: true });
        const crash = await eventually(
          () => Promise.resolve(events.find((event) => event.node === c && event.kind === 'crash')),
          (found) => found !== undefined,
        );
        expect(JSON.stringify(crash)).toContain('rule 7');
        await eventually(
          () => Promise.resolve(events.findLast((event) => event.node === c)),
          (last) => last?.kind === 'exit',
        );
        await cluster.faults.start(c);
        expect(await value(c, 'answer-twice')).toBe('first');
      });
    });

    describe('clocks', () => {
      type Clocks = { readonly wall: number; readonly monotonic: number };
      const clocks = async (node: NodeId) => (await value(node, 'clocks')) as unknown as Clocks;

      check('jump only in wall time', async () => {
        // Taken first, so that whatever delays the answers is in what has passed.
        const at = cluster.clock.now();
        const before = await clocks(a);
        await cluster.faults.skew(a, { offsetMs: 60_000, rate: 1 });
        const after = await clocks(a);
        const passed = cluster.clock.now() - at;
        expect(after.wall - before.wall).toBeGreaterThanOrEqual(60_000);
        expect(after.wall - before.wall).toBeLessThan(60_000 + passed + 500);
        expect(after.monotonic - before.monotonic).toBeLessThan(passed + 500);
        expect((await observation(a)).skewMs).toBeCloseTo(60_000, -1);
        expect((await observation(b)).skewMs).toBeCloseTo(0, -1);
        await cluster.faults.skew(a, { offsetMs: 0, rate: 1 });
        expect((await observation(a)).skewMs).toBeCloseTo(0, -1);
      });

      check('run at another rate, and the timers with them, if supported', async () => {
        const { timers } = cluster.faults;
        if (timers === undefined) return;
        await timers(a, 2);
        const before = await clocks(a);
        await value(a, 'set-timer', 'twice as fast', 1_000);
        await cluster.clock.sleep(600);
        const after = await clocks(a);
        expect(await value(a, 'fired')).toContain('twice as fast');
        expect(after.monotonic - before.monotonic).toBeGreaterThan(1.5 * (after.wall - before.wall));
        await timers(a, 1);
      });
    });

    describe('networks', () => {
      check('deliver no messages over cut edges, and deliver again when healed', async () => {
        await allHear();
        await cluster.faults.cut([[a, b], [b, a]]); // prettier-ignore
        await value(a, 'send', b, 'during the cut');
        await cluster.clock.sleep(1_500);
        expect(await inboxOf(b, 'during the cut')).toEqual([]);
        await cluster.faults.cut([]);
        await allHear();
        await value(a, 'send', b, 'after healing');
        await eventually(
          () => inboxOf(b, 'after healing'),
          (inbox) => inbox.length > 0,
        );
      });

      check('deliver duplicated messages twice, if supported', async () => {
        const { capabilities, dropped, shape } = cluster.faults;
        if (capabilities.duplicate !== true) return;
        await allHear();
        await shape([{ edges: [[a, b]], duplicate: 1 }]);
        const before = (await dropped()) ?? NaN;
        await value(a, 'send', b, 'doubled');
        await eventually(
          () => inboxOf(b, 'doubled'),
          (inbox) => inbox.length === 2,
        );
        expect(await dropped()).toBeGreaterThan(before);
        await shape([]);
      });

      check('let messages overtake those that are held back, if supported', async () => {
        const { capabilities, shape } = cluster.faults;
        if (capabilities.reorder !== true) return;
        await allHear();
        await shape([{ edges: [[a, b]], reorder: 0.5 }]);
        const sent = Array.from({ length: 40 }, (_, i) => `overtaken ${i}`);
        for (const payload of sent) await value(a, 'send', b, payload);
        const inbox = await eventually(
          () => inboxOf(b, 'overtaken'),
          (found) => found.length === sent.length,
        );
        expect(inbox.map((each) => (each as readonly Json[])[1])).not.toEqual(sent);
        await shape([]);
      });

      check('hold messages on clogged edges and deliver them in order afterwards, if supported', async () => {
        const { clog } = cluster.faults;
        if (clog === undefined) return;
        await allHear();
        await clog([[a, b]]);
        const said = [1, 2, 3, 4, 5].map((i) => `clogged ${i}`);
        for (const payload of said) await value(a, 'send', b, payload);
        await cluster.clock.sleep(700);
        expect(await inboxOf(b, 'clogged')).toEqual([]);
        expect(await heard(b, a)).toBeGreaterThan(silentMs);
        await clog([]);
        const inbox = await eventually(
          () => inboxOf(b, 'clogged'),
          (found) => found.length === said.length,
        );
        expect(inbox.map((each) => (each as readonly Json[])[1])).toEqual(said);
      });

      check('end a clog that has begun just as its receiver was paused', async () => {
        const { clog, pause, resume } = cluster.faults;
        if (clog === undefined) return;
        await Promise.all([pause(b), clog([[a, b]])]);
        await clog([]);
        await resume(b);
        await allHear();
      });

      check('clog only one direction, also of a node that was down when the clog began', async () => {
        const { clog, kill, start } = cluster.faults;
        if (clog === undefined) return;
        await kill(b);
        await clog([[a, b]]);
        await start(b);
        await cluster.clock.sleep(300);
        await value(a, 'send', b, 'held');
        await value(b, 'send', a, 'passes');
        await eventually(
          () => inboxOf(a, 'passes'),
          (found) => found.length === 1,
        );
        expect(await inboxOf(b, 'held')).toEqual([]);
        await clog([]);
        await eventually(
          () => inboxOf(b, 'held'),
          (found) => found.length === 1,
        );
      });
    });

    describe('corrupted disks', () => {
      check('keep their node from restarting, if supported', async () => {
        const { damage } = cluster.faults;
        if (damage === undefined) return;
        for (const record of ['one', 'two', 'three']) {
          await value(c, 'write', '-', [['append', 'damaged', record]]);
          await value(c, 'sync');
        }
        expect(await damage(c, { kind: 'bit-flip', place: 0.5 })).toBe(true);
        expect(await value(c, 'answer-twice')).toBe('first');
        await cluster.faults.kill(c);
        await expect(cluster.faults.start(c)).rejects.toThrow(RefusedToStart);
        expect(await cluster.faults.observe(c)).toBeNull();
        expect(await value(a, 'answer-twice')).toBe('first');
      });
    });
  });
}
