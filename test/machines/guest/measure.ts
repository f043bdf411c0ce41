/** Runs in the guest, and prints a line with a name and JSON for each measurement. `stock-kernel.test.ts` judges them. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import type { PacketRule } from '../../../src/cluster/faults.ts';
import { features } from '../../../src/cluster/namespaces.ts';
import { processClock } from '../../../src/cluster/process-clock.ts';
import { netnsProbe } from '../../cluster/packet-probe.ts';
import { simulated } from '../../sim/linux/simulated.ts';

const report = async (name: string, measure: () => Promise<unknown>): Promise<void> =>
  void process.stdout.write(`${name}: ${JSON.stringify(await measure().catch(String))}\n`);

await report('skews', async () => {
  const child = spawn('bash', ['-c', 'while read -r; do echo $EPOCHREALTIME; done']);
  const clock = processClock(() => [child.pid ?? 0]);
  const skewsS = [];
  for (const offsetMs of [0, 3_600_000, -60_000, 0]) {
    clock.set({ offsetMs, rate: 1 }, Date.now());
    child.stdin.write('\n');
    skewsS.push(Math.round(Number(String(await once(child.stdout, 'data'))) - Date.now() / 1000));
  }
  child.kill();
  return skewsS;
});

for (const name of ['mutex-polling', 'protected-pages'])
  await report(name, () => simulated([`/job/${name}`]).then(({ how, lines }) => ({ how, lines })));

await report('sites', async () => {
  const names: string[] = [];
  const { how } = await simulated(['/job/saving'], {
    onStart({ world: { holds, time } }) {
      holds.sites.listen({ onSite: (_node, { name }) => names.push(name) });
      time.control(5e5, () => holds.sites.coverFunctions('n1'));
    },
  });
  return { how, names };
});

await report('netem', () => Promise.resolve(features().netem));
const probe = await netnsProbe(features());
const packets = 1000;
const delayed: PacketRule = { edges: [['n1', 'n2']], delayMs: 250 };

/** Applies the rules in turn for as long as delayed packets are under way. */
async function whileChanging(rulesAt: (step: number) => PacketRule[]) {
  const state = { isOver: false, changes: 0 };
  const sending = probe.send({ delayMs: 250 }, packets).finally(() => (state.isOver = true));
  await sleep(300);
  while (!state.isOver) {
    await probe.network.shape(rulesAt(state.changes++));
    await sleep(50);
  }
  const arrivals = await sending;
  const delaysMs = arrivals.map(([, ms]) => Math.round(ms)).sort((a, b) => a - b);
  const lost = packets - new Set(arrivals.map(([number]) => number)).size;
  return { lost, changes: state.changes, leastMs: delaysMs[0], medianMs: delaysMs[packets / 2] };
}

await report('other link', () =>
  whileChanging((step) => [delayed, { edges: [['n2', 'n1']], delayMs: 1 + step, duplicate: 0.1 }]),
);
await report('same link', () => whileChanging((step) => (step % 5 === 4 ? [] : [{ ...delayed, delayMs: 250 + step }])));
await probe.stop();
