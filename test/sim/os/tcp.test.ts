import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import type { DiskTrouble } from '../../../src/cluster/faults.ts';
import type { ServerMachine, ServerMachines } from '../../../src/cluster/machines/platform.ts';
import type { OsOptions } from '../../../src/sim/engine/knobs.ts';
import { servicePlatform, type ServicePlatform } from '../../../src/sim/programs/platform.ts';
import { defineSystem } from '../../../src/definitions/define.ts';
import { real, simulated } from '../nodejs/programs.ts';

const pathOf = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
const [server, client] = ['./tcp/server.mjs', './tcp/client.mjs'].map(pathOf) as [string, string];

interface Pair {
  readonly machines: ServerMachines;
  readonly clock: ServicePlatform['clock'];
  /** That of the server. */
  readonly there: ServerMachine;
  /** The lines that the client has printed, each with its time in seconds. */
  readonly lines: readonly (readonly [atS: number, text: string])[];
  readonly startServer: () => Promise<void>;
  /** Injects faults into the server's disk. */
  readonly disk: (...faults: readonly DiskTrouble[]) => Promise<void>;
}

interface Variation {
  readonly env?: Readonly<Record<string, string>>;
  readonly os?: Partial<OsOptions>;
  readonly scripts?: readonly [server: string, client: string];
}

/** A server on one simulated machine, and a client on another that has been connected for nearly a second. */
async function apart(
  manner: string,
  writes: string,
  work: (pair: Pair) => Promise<void>,
  { env: more = {}, os = {}, scripts = [server, client] }: Variation = {},
): Promise<void> {
  const system = defineSystem({ name: 'pair', workloads: [], client: () => ({}) });
  const deployment = { system, module: pathOf('../nodejs/nothing.clew.ts'), mutant: null, settings: {} };
  const platform = servicePlatform({
    deployment,
    runId: 'test',
    nodes: ['n1', 'n2'],
    seed: 1,
    directory: null,
    simulator: { os, pingEveryUs: null },
  });
  const { clock } = platform;
  const lines: [number, string][] = [];
  await platform.drive(async () => {
    const machines = await platform.open({
      line: (_machine, text) => void lines.push([clock.now() / 1000, text]),
      exit: () => undefined,
    });
    try {
      const [there, here] = machines.all as [ServerMachine, ServerMachine];
      const env = { PORT: '80', MANNER: manner, HOST: there.host, WRITES: writes, ...more };
      for (const machine of [there, here]) await machine.write({});
      const startServer = () => there.run([{ command: ['node', scripts[0]], env }]);
      await startServer();
      await here.run([{ command: ['node', scripts[1]], env }]);
      await clock.sleep(1000 - clock.now());
      const disk: Pair['disk'] = async (...faults) => platform.faults?.disk?.(there.name, faults);
      await work({ machines, clock, there, lines, startServer, disk });
    } finally {
      await machines.stop();
    }
  });
}

/** What the client prints when both are real processes on this machine. */
async function onLoopback(manner: string): Promise<readonly string[]> {
  const probe = createServer().listen(0, '127.0.0.1');
  await once(probe, 'listening');
  const { port } = probe.address() as AddressInfo;
  await new Promise((done) => probe.close(done));
  const env = { PATH: process.env['PATH'], PORT: String(port), MANNER: manner };
  const other = spawn(process.execPath, [server], { env, stdio: 'ignore' });
  const own = spawn(process.execPath, [client], { env, stdio: ['ignore', 'pipe', 'inherit'] });
  let text = '';
  own.stdout.setEncoding('utf8').on('data', (part: string) => (text += part));
  await once(own, 'close');
  other.kill('SIGKILL');
  return text.trimEnd().split('\n');
}

const manners = [
  'dies with data unread',
  'dies when it has read all',
  'resets the connection',
  'closes without reading',
  'answers after the end',
  'reads slowly',
];
it.each(manners)('a client sees the same events as on Linux when the server %s', { tags: ['long'] }, async (manner) => {
  const heard: string[] = [];
  await apart(manner, '', async ({ clock, lines }) => {
    await clock.sleep(5000);
    heard.push(...lines.map(([, text]) => text));
  });
  expect(heard).toEqual(await onLoopback(manner));
});

const wholeLink = [
  ['n1', 'n2'],
  ['n2', 'n1'],
] as const;

it('a machine without power sends nothing, and resets old connections once it is back', async () => {
  await apart('echoes', '2 3', async ({ clock, there, lines, startServer }) => {
    await there.kill();
    await there.losePower();
    await clock.sleep(3000);
    expect(lines.map(([, text]) => text)).toEqual(['data hello']);
    await startServer();
    await clock.sleep(3000);
    // The data written after two seconds is retransmitted until the peer responds.
    expect(lines.slice(1).map(([, text]) => text)).toEqual(['error read ECONNRESET', 'closed']);
  });
});

it('data written during a partition arrives with the first retransmission after it', async () => {
  await apart('echoes', '2', async ({ machines, clock, lines }) => {
    const [[beganS] = [0]] = lines;
    await machines.network.cut(wholeLink);
    await clock.sleep(2000);
    await machines.network.cut([]);
    await clock.sleep(3000);
    const [[atS, text] = [0, '']] = lines.slice(1);
    expect(text).toBe('data word');
    // Written 2 s after the connection was established; retransmitted after 0.2, 0.6 and 1.4 s.
    expect([0.2, 0.6, 1.4]).toContain(Math.round(10 * (atS - beganS - 2)) / 10);
  });
});

it.each([
  ['echoes', 'after the partition', ['end']],
  ['reads nothing', 'only when it writes, since a reset is not retransmitted', []],
] as const)('when a server that %s exits during a partition, its client notices %s', async (manner, _when, heard) => {
  await apart(manner, '6', async ({ machines, clock, lines, there }) => {
    const since = lines.length;
    const said = (): readonly string[] => lines.slice(since).map(([, text]) => text);
    await machines.network.cut(wholeLink);
    await there.kill();
    await clock.sleep(1000);
    expect(said()).toEqual([]);
    await machines.network.cut([]);
    await clock.sleep(3000);
    expect(said()).toEqual(heard);
    await clock.sleep(3000);
    if (heard.length === 0) expect(said()).toEqual(['error read ECONNRESET', 'closed']);
  });
});

it('a process blocks in a synchronous fsync, and responds only after it', async () => {
  await apart('syncs first', '2 1', async ({ clock, lines, disk }) => {
    await disk({ kind: 'slow', syncMs: 300 });
    const [[beganS] = [0]] = lines;
    await clock.sleep(1800);
    expect(lines.slice(1).map(([atS, text]) => [text, Math.round(10 * (atS - beganS - 2))])).toEqual([
      ['data word', 3],
    ]);
    await disk({ kind: 'stall' });
    await clock.sleep(2000);
    expect(lines).toHaveLength(2);
    await disk();
    await clock.sleep(10);
    expect(lines).toHaveLength(3);
  });
});

it.each([
  ['an idle time, with the probes of libuv', [1000], 10, 12],
  ['an idle time, an interval and a count', [2000, 1000, 2], 2, 5],
  ['an interval that is longer than the idle time', [1000, 5000, 2], 10, 15],
  ['no idle time, with the defaults of Linux', [], 7850, 7875],
] as const)('keep-alive closes a partitioned connection, and no other, for %s', async (_name, given, leastS, mostS) => {
  const work = async ({ machines, clock, lines }: Pair): Promise<void> => {
    await clock.sleep(20_000);
    expect(lines).toEqual([]);
    const cutS = clock.now() / 1000;
    await machines.network.cut(wholeLink);
    await clock.sleep(1000 * (mostS + 1));
    const [[atS, text] = [0, '']] = lines;
    expect(text).toBe('error read ETIMEDOUT');
    expect(atS - cutS).toBeGreaterThan(leastS - 0.1);
    expect(atS - cutS).toBeLessThan(mostS + 0.1);
  };
  await apart('keeps quiet', '', work, { env: { KEEPALIVE: JSON.stringify(given) } });
});

it('keep-alive gets a reset from a peer whose closed socket has timed out during a partition', async () => {
  const work = async ({ machines, clock, lines, there }: Pair): Promise<void> => {
    await machines.network.cut(wholeLink);
    await there.kill();
    await clock.sleep(150_000);
    await machines.network.cut([]);
    await clock.sleep(40_000);
    expect(lines.map(([, text]) => text)).toEqual(['error read ECONNRESET', 'closed']);
  };
  await apart('keeps quiet', '', work, { env: { KEEPALIVE: '[180000]' } });
});

it('keep-alive resets the peer when it gives up', async () => {
  const work = async ({ machines, clock, lines }: Pair): Promise<void> => {
    await machines.network.cut([['n1', 'n2']]);
    await clock.sleep(15_000);
    expect(lines.map(([, text]) => text)).toEqual(['error read ETIMEDOUT', 'closed', 'server ECONNRESET']);
  };
  await apart('keeps quiet', '', work, { env: { PRINTS_ERRORS: '1' } });
});

it.each(['responds and resets', 'syncs, responds and resets'])(
  'a reset does not overtake the response of a server that %s',
  async (manner) => {
    const work = async ({ clock, lines }: Pair): Promise<void> => {
      await clock.sleep(5000);
      expect(lines.map(([, text]) => text)).toEqual(Array(30).fill('hello ECONNRESET'));
    };
    await apart(manner, '', work, { scripts: [server, pathOf('./tcp/repeating-client.mjs')] });
  },
);

it.each([
  ['syncs, responds and resets', 'ECONNRESET'],
  ['syncs, responds and closes', ''],
])('a connection ends without a response when a server that %s is killed in its sync', async (manner, events) => {
  const work = async ({ clock, lines, disk, there }: Pair): Promise<void> => {
    await disk({ kind: 'stall' });
    await clock.sleep(2000);
    expect(lines).toEqual([]);
    await there.kill();
    await clock.sleep(1000);
    expect(lines[0]?.[1]).toBe(events);
  };
  await apart(manner, '', work, { scripts: [server, pathOf('./tcp/repeating-client.mjs')] });
});

it('a program keeps its event order when other code restores process.nextTick, as Vitest does', async () => {
  const { nextTick } = process;
  await apart('echoes', '', async ({ clock, lines, there }) => {
    process.nextTick = nextTick;
    await there.kill();
    await there.run([{ command: ['node', pathOf('./tcp/refused.mjs')] }]);
    await clock.sleep(1000);
    expect(lines.map(([, text]) => text).filter((text) => text.startsWith('ECONN'))).toEqual(['ECONNREFUSED']);
  });
});

const bulkServer = pathOf('./tcp/bulk-server.mjs');

/** The sizes of a client's reads and how its connection ends, when the server writes these bursts and then calls `ending`. */
async function reads(bursts: readonly (readonly number[])[], os: Partial<OsOptions>, ending = 'end', loss = 0) {
  let texts: readonly string[] = [];
  const work = async ({ machines, clock, lines }: Pair): Promise<void> => {
    if (loss > 0) await machines.network.shape([{ edges: wholeLink, loss }]);
    await clock.sleep(20_000);
    texts = lines.map(([, text]) => text);
  };
  await apart(ending, JSON.stringify(bursts), work, { os, scripts: [bulkServer, pathOf('./tcp/bulk-client.mjs')] });
  const sizes = texts.slice(0, -1).map(Number);
  return { sizes, total: sizes.reduce((sum, size) => sum + size, 0), end: texts.at(-1) };
}

it('a write arrives in pieces only where a segment ends, so a small one on an idle connection arrives whole', async () => {
  const { sizes, total, end } = await reads([[1448], [100], [30_000]], { splitPerMille: 1000 });
  expect([sizes.slice(0, 2), total, end]).toEqual([[1448, 100], 31_548, 'end']);
  expect(new Set(sizes.slice(2, -1).map((size) => size % 1448))).toEqual(new Set([0]));
});

it('a small write behind others can be split', async () => {
  expect((await reads([[1000, 1000]], { splitPerMille: 1000 })).sizes).toEqual([1000, 448, 552]);
});

it.each([
  ['whole in a plain world', {}, 0, false],
  ['in pieces on a link that loses packets', {}, 0.05, true],
] as const)('a large write arrives %s', async (_name, os, loss, isSplit) => {
  const { sizes, total } = await reads([[30_000]], os, 'end', loss);
  expect([total, sizes.length > 1]).toEqual([30_000, isSplit]);
});

it('a reset can end a connection in the middle of a write, and an orderly close cannot', async () => {
  const bursts = [[200_000]];
  expect(await reads(bursts, { splitPerMille: 1000 }, 'destroy')).toMatchObject({ total: 200_000, end: 'end' });
  const { total, end } = await reads(bursts, { splitPerMille: 1000 }, 'resetAndDestroy');
  expect(end).toBe('ECONNRESET');
  expect(total).toBeLessThan(200_000);
});

it('the part of a write that the send buffer had no room for is lost by destroy, and sent by end', async () => {
  expect(await reads([[2 ** 23]], {}, 'destroy')).toMatchObject({ total: 2 ** 22, end: 'end' });
  expect(await reads([[2 ** 23]], {}, 'end')).toMatchObject({ total: 2 ** 23, end: 'end' });
});

it('a full backlog drops SYNs until the server accepts again', async () => {
  const work = async ({ there, clock, lines }: Pair): Promise<void> => {
    await there.pause();
    await clock.sleep(3000);
    expect(lines).toHaveLength(3);
    await there.resume();
    await clock.sleep(3000);
    expect(lines).toHaveLength(6);
  };
  await apart('resume', '[]', work, { scripts: [bulkServer, pathOf('./tcp/many-clients.mjs')] });
});

it.runIf(process.platform === 'linux')(
  'ports are bound per address, and a closed UDP port refuses datagrams, as on Linux',
  async () => {
    const script = pathOf('./tcp/addresses.mjs');
    const expected = await real(script);
    expect(expected.lines.at(-1)).toBe('ECONNREFUSED');
    expect(await simulated(script)).toMatchObject(expected);
  },
);
