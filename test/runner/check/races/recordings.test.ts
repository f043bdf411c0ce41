/**
 * Races that a recording does not show if each of its requests is merely held and sent again.
 *
 * @module-tag long
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { classOf } from '../../../../src/store/failures.ts';
import type { RunPlan, Trials } from '../../../../src/store/plan.ts';
import { run, trialPlan } from './runs.ts';

const folder = mkdtempSync(join(tmpdir(), 'clew-recordings-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const entry = (method: string, path: string, body?: object, status = 200) => ({
  request: {
    method,
    url: `http://localhost:8080${path}`,
    headers: [],
    ...(body && { postData: { text: JSON.stringify(body) } }),
  },
  response: { status, headers: [], content: { text: '{}' } },
});
const read = entry('GET', '/state');
const likes = ['query Show { likes }', 'mutation Like { like }'].map((query) => entry('POST', '/graphql', { query }));
const voucher = [entry('POST', '/voucher'), read];
const seat = [entry('PUT', '/seat', { person: 'anna' }), entry('PUT', '/seat', { person: 'ben' }, 409), read];
const tickets = [entry('POST', '/tickets'), read];

async function runRecording(name: string, entries: readonly object[], trials: Partial<Trials>) {
  const system = join(folder, `${name}.clew.ts`);
  const command = ['node', join(import.meta.dirname, 'theatre.mjs'), name];
  writeFileSync(join(folder, `${name}.har`), JSON.stringify({ log: { entries } }));
  writeFileSync(
    system,
    `import { defineSystem, fromHar } from 'clew/system';
    export const system = defineSystem({
      name: 'theatre', sizes: [1], port: 8080, operations: fromHar('./${name}.har'),
      run: ({ directory }) => ({ command: ${JSON.stringify(command)}, cwd: directory }),
    });`,
  );
  return run(await trialPlan({ system }, { moves: ['overtake'], ...trials }));
}

it('calls that wait for a held timer race, and the run replays with the GraphQL names of release 0.4', async () => {
  const failure = 'races: wrong state (POST /graphql Like)';
  const { failures, confirmed } = await runRecording('likes', likes, { count: 3 });
  expect(failures.map(classOf)).toEqual([failure]);
  const former = JSON.stringify(confirmed?.get(failure)?.listed())
    .replaceAll('POST /graphql Show', 'POST /graphql')
    .replaceAll('POST /graphql Like', 'POST /graphql #2');
  expect((await run(JSON.parse(former) as RunPlan)).failures.map(classOf)).toEqual([
    'races: wrong state (POST /graphql)',
  ]);
});

it('a call that succeeds only once races across a timer', async () => {
  const { failures } = await runRecording('voucher', voucher, { count: 4, moves: ['together', 'overtake'] });
  expect(failures.map(classOf)).toEqual(['races: wrong response (POST /voucher)']);
});

it('a request that was refused races the update that caused the refusal', async () => {
  const { failures } = await runRecording('seat', seat, { count: 4 });
  expect(failures.map(classOf)).toEqual(['races: wrong response (PUT /seat)']);
});

it('an update races at a limit that the recording stays far from', async () => {
  const { failures } = await runRecording('tickets', tickets, { count: 7 });
  expect(failures.map(classOf)).toEqual(['races: wrong state (POST /tickets)']);
});

it('a service whose requests take turns passes the same trials', async () => {
  const entries = [...likes, ...voucher, ...seat, ...tickets];
  const { failures, unknown } = await runRecording('fixed', entries, { count: 12, moves: ['together', 'overtake'] });
  expect({ failures, unknown }).toEqual({ failures: [], unknown: null });
});
