import { expect, it } from 'vitest';
import { ValueSearch, type RawObservations } from '../../../src/core/value-search.ts';
import type { File } from '../../../src/sim/os/fs/entries.ts';
import { RegularFile } from '../../../src/sim/os/fs/regular-file.ts';
import type { SimulatedHost } from '../../../src/sim/os/host.ts';
import { followOn } from '../../../src/sim/os/values/follower.ts';
import { makeSimulation } from '../../../src/sim/programs/simulation.ts';
import { simulated } from '../linux/simulated.ts';
import { canSimulate } from '../linux/compile.ts';

const search = new ValueSearch([97_000_123], null);
const linesOf = ({ observations }: RawObservations): readonly string[] =>
  observations.map(({ action, file, from, isLastCopy }) =>
    [action, file, from && `from ${from}`, isLastCopy && '(last)'].filter(Boolean).join(' '),
  );

function machine() {
  const deployment = { system: { name: 'the test' }, module: '/nowhere/definition.ts' };
  const { machines } = makeSimulation({ nodes: ['n1'], seed: 1, deployment } as never);
  const host = machines[0] as SimulatedHost;
  const { disk } = host;
  disk.mkdir('/data');
  const result = followOn(machines, () => '/data', search);
  const write = (name: string, text: string, at = 0): File => {
    const path = `/data/${name}`;
    const file = disk.exists(path) ? (disk.find(path, 'open') as File) : disk.create(path, 0o644);
    disk.write(file, Buffer.from(text), at);
    return file;
  };
  const cutPower = (): void => {
    host.ends();
    host.kill();
    host.losePower();
    host.boot();
  };
  return { disk, write, cutPower, result, lines: () => linesOf(result()) };
}

it('a value that takes two writes and two reads is seen once, and its read only after a restart', () => {
  const { disk, write, cutPower, lines } = machine();
  write('log', 'x=9700');
  const file = new RegularFile(disk, write('log', '0123\n', 6), 0, '/data/log');
  file.readAt(0, 100);
  disk.syncAll();
  cutPower();
  file.read(6);
  expect(lines()).toEqual(['write log', 'sync log']);
  file.read(6);
  expect(lines()).toEqual(['write log', 'sync log', 'read log']);
});

it('a sync that began before the write does not cover the value', () => {
  const { disk, write, cutPower, lines } = machine();
  const finish = disk.startSync({ entry: write('log', 'x='), reportedErrors: 0 }, {});
  write('log', '97000123', 2);
  finish();
  cutPower();
  expect(lines()).toEqual(['write log', 'lost log (last)']);
});

it('a value is followed through a compaction, until its last copy is replaced', () => {
  const { disk, write, lines } = machine();
  const log = write('log', '97000123');
  for (const content of ['[97000123]', '[1,97000123]', '[]']) {
    write('new', content);
    disk.rename('/data/new', '/data/snapshot');
    disk.truncate(log, 0);
  }
  const compaction = ['write new', 'rename snapshot from new'];
  expect(lines()).toEqual([
    'write log',
    ...compaction,
    'truncate log',
    ...compaction,
    'replace snapshot from new (last)',
  ]);
});

it('a value that moves within a page is not overwritten, also where the search doubts it', () => {
  const { disk, write, lines } = machine();
  for (const page of ['97000123    ', ' 97000123   ', '119700012311']) write('tree', page);
  expect(lines()).toEqual(['write tree']);
  disk.remove('/data', 'rmdir');
  expect(lines()).toEqual(['write tree', 'remove tree (last)']);
});

it('a power cut restores a value whose overwriting was not synced', () => {
  const { disk, write, cutPower, lines } = machine();
  write('state', '97000123');
  disk.syncAll();
  write('state', '97000124');
  cutPower();
  expect(lines()).toEqual(['write state', 'sync state', 'overwrite state (last)', 'restored state']);
});

it('a blocking sync precedes the next call, unless a power cut undoes both', () => {
  const [whole, cut] = [machine(), machine()];
  for (const { disk, write } of [whole, cut]) {
    disk.sync({ entry: write('new', '97000123'), reportedErrors: 0 });
    disk.rename('/data/new', '/data/state');
  }
  whole.disk.settle();
  expect(whole.lines()).toEqual(['write new', 'sync new', 'rename state from new']);
  cut.cutPower();
  expect(cut.lines()).toEqual(['write new', 'lost new (last)']);
});

it('of repeated sightings, the first and the last ones stay', () => {
  const { write, lines, result } = machine();
  for (let i = 1; i <= 50; i++) write(String(i), '97000123');
  expect(lines()).toEqual([1, 2, 3, 48, 49, 50].map((name) => `write ${name}`));
  expect(result().omitted).toBe(44);
});

it.runIf(canSimulate)('following the files of a Linux program keeps its hash', async () => {
  const command = ['/bin/sh', '-c', 'echo 97000123 >a; sync a; echo 97000123 >b'];
  const afterPowerCut = ['/bin/cat', 'a'];
  let result = (): RawObservations => ({ observations: [], omitted: 0 });
  const { hash } = await simulated(command, {
    afterPowerCut,
    onStart: ({ machines }) => void (result = followOn(machines, () => '/work-here', search)),
  });
  expect(linesOf(result())).toEqual(['write a', 'sync a', 'write b', 'lost b', 'read a']);
  expect(hash).toBe((await simulated(command, { afterPowerCut })).hash);
});
