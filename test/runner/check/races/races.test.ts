/** A service without a model is judged by making the calls of its trials one at a time. */

import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { classOf } from '../../../../src/store/failures.ts';
import { rankOf } from '../../../../src/runner/check/races/findings.ts';
import { resolveOptions } from '../../../../src/runner/resolve/resolve-test.ts';
import { resolveFuzz } from '../../../../src/search/fuzz/resolve/campaign-options.ts';
import { runCampaign } from '../../../../src/search/fuzz/campaign.ts';
import { keepSmallest } from '../../../../src/search/fuzz/store/keep-smallest.ts';
import type { Trials } from '../../../../src/store/plan.ts';
import { planFrom } from '../../../../src/store/read-plan.ts';
import { fromHar } from '../../../../src/workloads/requests/from-har.ts';
import { hasFailed, searchSeeds } from '../../../seeds.ts';
import { run, trialPlan } from './runs.ts';

const system = resolve(import.meta.dirname, 'wallet.clew.ts');
const few: Partial<Trials> = { count: 4, moves: ['overtake'] };
const folder = mkdtempSync(join(tmpdir(), 'clew-races-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** A definition of the wallet service with other fields. */
function definition(name: string, fields: string): string {
  const path = join(folder, `${name}.clew.ts`);
  const imports = `import { defineSystem, fromHar, resultOf } from 'clew/system';\nimport { service } from ${JSON.stringify(system)};`;
  writeFileSync(path, `${imports}\nexport const system = defineSystem({ ...service, ${fields} });\n`);
  return path;
}

function writeHar(name: string, password: string): void {
  const entry = (
    method: string,
    path: string,
    body: object | null,
    status: number,
    result: unknown,
    received: object[] = [],
  ) => ({
    request: {
      method,
      url: `http://localhost:3000${path}`,
      ...(body && { postData: { text: JSON.stringify(body) } }),
      headers: [
        { name: 'X-Api-Key', value: 'key-of-the-shop' },
        ...(path === '/login' ? [] : [{ name: 'Cookie', value: 'sid=recorded-session' }]),
      ],
    },
    response: { status, headers: received, content: { text: JSON.stringify(result) } },
  });
  const entries = [
    entry('POST', '/login', { password }, 303, null, [{ name: 'Set-Cookie', value: 'sid=recorded-session; Path=/' }]),
    entry('POST', '/wallets', null, 200, { id: 'k3x9a1b', balance: 5 }),
    entry('POST', '/wallets/k3x9a1b/withdrawals', { amount: 1 }, 200, { id: 'k3x9a1b', balance: 4 }),
    entry('GET', '/wallets/k3x9a1b', null, 200, { id: 'k3x9a1b', balance: 4 }),
  ];
  writeFileSync(join(folder, name), JSON.stringify({ log: { entries } }));
}

it(
  'a race in a recording is confirmed and reported, without the secrets of the recording',
  { tags: ['long'] },
  async () => {
    writeHar('wallet.har', 'open-sesame-42');
    const options = { system: definition('recorded', `operations: fromHar('./wallet.har')`) };
    const outcome = await searchSeeds(
      { count: 3 },
      async (seed) => run(await trialPlan(options, { ...few, count: 12 }, seed)),
      hasFailed,
    );
    // An update is lost, or a call reads the file while another writes it.
    const [failure = ''] = outcome.failures.map(classOf);
    expect(failure).toMatch(/^races: wrong (?:state|response) \(POST \/wallets\/:id\/withdrawals\)$/);
    const alone = outcome.confirmed?.get(failure)?.listed();

    const directory = join(folder, 'kept');
    mkdirSync(directory);
    const kept = await keepSmallest(planFrom(JSON.parse(JSON.stringify(alone)), 'schedule.json'), directory);
    expect(kept.problem).toBeNull();
    expect(kept.failures[0]?.failure).toBe(failure);
    const report = readFileSync(join(directory, 'report.html'), 'utf8');
    expect(report).toContain('The nearest run with one call at a time');
    expect(report).toContain('wallet.mjs:');
    const files = readdirSync(directory, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
    const stored = files.map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'utf8')).join();
    expect(stored).toContain('login with [secret');
    expect(stored).not.toMatch(/open-ses|key-of-the|recorded-session/);
  },
);

it('the fixed service passes, with cookies, random ids, times and refusals by 500', { tags: ['long'] }, async () => {
  const { failures, unknown, compared } = await run(await trialPlan({ system, settings: { mode: 'fixed' } }, few));
  expect({ failures, unknown }).toEqual({ failures: [], unknown: null });
  expect(compared).toMatchObject({ undecided: {}, ignored: { 'open.id': 'id', 'open.createdAt': 'time' } });
  expect(compared?.trials).toBeGreaterThan(1);
});

it('a recording that a plain replay does not reproduce ends the run, with the request and the log', async () => {
  writeHar('stale.har', 'an-old-password');
  const { unknown, history, verdicts } = await run(
    await trialPlan({ system: definition('stale', `operations: fromHar('./stale.har')`) }, { count: 1 }),
  );
  expect(unknown).toMatch(
    /^a plain replay of the recording differs: POST \/login got 401 wrong password, but 303 in the recording/,
  );
  expect(history.filter(({ type }) => type === 'invoke').map(({ f }) => f)).toEqual(['POST /login']);
  expect(verdicts['races']?.advice).toContain('POST http://localhost:3000/login {"password":"[secret');
  expect(verdicts['races']?.advice).toContain('tokens that tests put directly into the database');
  // The service prints this line in colour.
  expect(verdicts['races']?.advice).toContain('n1: login with [secret');
});

const login = `login: { call: ({ post }) => post('/login', { password: 'open-sesame-42' }) }`;

it('an operation that never succeeds leaves the verdict unknown', async () => {
  const path = definition('refused', `operations: { ${login}, show: { call: ({ get }) => get('/wallets/none') } }`);
  expect((await run(await trialPlan({ system: path }, { count: 1 }))).unknown).toBe(
    'show never succeeded: it got 404 no such wallet',
  );
});

it('a campaign says what to do as soon as a run has no verdict', { tags: ['long', 'exhaustive'] }, async () => {
  const path = definition('advised', `operations: { me: { call: ({ get }) => get('/me') } }`);
  const options = await resolveFuzz({ system: path, seeds: '1..1', jobs: 1 });
  const advice: string[] = [];
  await runCampaign(
    { ...options, directory: mkdtempSync(join(folder, 'campaign-')), earlier: null },
    (progress) => {
      if (progress.kind === 'undecided') advice.push(progress.advice);
    },
    new AbortController().signal,
  );
  expect(advice).toEqual([expect.stringContaining('Give it valid arguments')]);
});

it('an operation that users may not apply to themselves gets a second user', async () => {
  const operations = `operations: {
    signUp: { call: () => crypto.randomUUID() },
    logIn: { arguments: [resultOf('signUp')], call: (_, user) => user },
    follow: { arguments: [resultOf('signUp'), resultOf('logIn')], call: (_, whom, user) => whom !== user || { refused: 403 } },
  }`;
  const social = definition('social', operations);
  // A retry draws among both users, so the first one succeeds only with some seeds.
  const follows = await searchSeeds(
    { count: 20 },
    async (seed) => {
      const { history } = await run(await trialPlan({ system: social }, { count: 1 }, seed));
      return history.filter(({ f, type, key }) => f === 'follow' && type === 'ok' && key === 'trial2');
    },
    ({ length }) => length === 2,
  );
  expect(follows.map(({ value }) => value)).toMatchObject([{ refused: 403 }, { answer: true }]);
});

it('a list that is ignored as a whole leaves the verdict unknown', { tags: ['long'] }, async () => {
  const path = definition('erratic', `operations: { ${login}, list: { call: ({ get }) => get('/wallets') } }`);
  const { failures, unknown } = await run(
    await trialPlan({ system: path, settings: { mode: 'erratic' } }, { count: 3 }),
  );
  expect(failures).toEqual([]);
  expect(unknown).toBe('all of list is ignored, because it varies even one call at a time');
});

it('a definition with "always" and no class is not compared with sequential runs', async () => {
  const path = definition('stated', `operations: { ${login} }, always: { 'it is anna': { login: () => true } }`);
  const { verdicts, history } = await run(await trialPlan({ system: path }, { count: 1 }));
  expect(Object.keys(verdicts)).not.toContain('races');
  // It keeps no cookies either, so the redirect of the login is refused.
  expect(history.find(({ type }) => type === 'ok')?.value).toMatchObject({ refused: 401 });
});

it('a wrong state comes first, and a harmless anomaly after other failures', () => {
  const ranked = [
    'races: wrong state (a)',
    'atomicity: refused but done (a)',
    'crashes: TypeError',
    'races: inconsistent read (a)',
  ];
  expect(ranked.toReversed().toSorted((a, b) => rankOf(a) - rankOf(b))).toEqual(ranked);
});

it('the grant types of OAuth are separate operations, which keep their names of stored schedules', () => {
  const entries = ['authorization_code', 'refresh_token'].map((type) => ({
    request: {
      method: 'POST',
      url: 'http://localhost/token',
      headers: [],
      postData: { text: `{"grant_type":"${type}"}` },
    },
    response: { status: 200, headers: [], content: { text: '{}' } },
  }));
  writeFileSync(join(folder, 'oauth.har'), JSON.stringify({ log: { entries } }));
  expect(fromHar(join(folder, 'oauth.har'))).toMatchObject({
    'POST /token authorization_code': { recorded: { formerName: 'POST /token' } },
    'POST /token refresh_token': { recorded: { formerName: 'POST /token #2' } },
  });
});

it('clew test asks for a campaign', async () => {
  await expect(resolveOptions({ system })).rejects.toThrow(/has no "promise" class.* fuzz /);
});
