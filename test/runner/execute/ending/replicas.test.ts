/**
 * The comparison of the replicas after healing.
 *
 * @module-tag long
 */

import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { systemUnderTestOf } from '../../../../src/runner/resolve/extensions.ts';
import { isListed, withSchedule } from '../../../../src/search/shrink/edits.ts';
import { simulate } from '../../../../src/search/fuzz/execute/simulate.ts';
import type { System } from '../../../../src/definitions/protocol.ts';
import { temporaryFolder } from '../../../temporary-folder.ts';
import { simulated } from '../../simulated.ts';

const folder = temporaryFolder('replicas');
const quiet = { faults: ['none'], timeLimitS: 3, rate: 10, seed: 1 };
const claimed = "['replicas-agree']";

async function verdictOf(definition: string, follower: string, claims = claimed) {
  const system = join(folder, `${definition}-${claims.length}.mjs`);
  const path = (file: string) => JSON.stringify(resolve(import.meta.dirname, file));
  writeFileSync(
    system,
    `import { defineSystem } from ${path('../../../../src/definitions/define.ts')};
    import { ${definition} } from ${path('../../../servers/following/following.ts')};
    export const system = defineSystem({ ...${definition}, claims: ${claims} });`,
  );
  const [run] = await simulated({ ...quiet, system, settings: { follower } });
  expect(run?.verdicts['linearizable']?.valid).toBe(true);
  return run?.verdicts['replicas-agree'];
}

describe('a server', () => {
  it.each(['byReads', 'byDigest', 'byStatus', 'withMembers'])('may have a slow follower: %s', async (definition) => {
    const summary = 'n1, n2, n3 caught up and agreed after healing.';
    expect(await verdictOf(definition, 'slow')).toEqual({
      valid: true,
      passEvidence: { count: 3, unit: 'replica' },
      summary,
    });
  });

  it.each([
    ['byReads', 'wrong', /disagree on the key \S+: \d+ at n1, n2; -1 at n3/],
    ['withLoggedReads', 'wrong', /disagree on the log up to 0: 0 at n1; 1 at n2/],
    ['withFailingReads', 'unreadable', /a replica can't be read: n3/],
    ['withMembers', 'wrong', /disagree on the members: \["n1","n2","n3"\] at n1, n2; \["n1","n3"\] at n3/],
    ['byDigest', 'stuck', /disagree on the data: .* at n1, n2; .* at n3/],
    ['byStatus', 'stuck', /n3 has not caught up: it has applied the log up to 3, and n1/],
    ['repairedByReads', 'stuck', /n3 has not caught up: it has applied the log up to 0, and n/],
  ])('breaks its claim: %s, with a follower that is %s', async (definition, follower, reason) => {
    const verdict = await verdictOf(definition, follower);
    expect(verdict?.valid).toBe(false);
    expect(verdict?.reason).toMatch(reason);
    const subclasses: Record<string, string> = {
      withMembers: 'different members',
      withFailingReads: 'a node does not answer',
      byStatus: 'a node lags',
      repairedByReads: 'a node lags',
    };
    expect(verdict?.subclass).toBe(subclasses[definition] ?? 'different data');
  });

  it('may have a follower that learns of a commit only with the next entry', async () => {
    expect((await verdictOf('repairedByReads', 'lazy'))?.summary).toContain('n1, n2, n3 caught up');
  });

  it('may fail some reads of its replicas', async () => {
    expect((await verdictOf('withFailingReads', 'follows'))?.summary).toContain('n1, n2, n3 caught up');
  });

  it('may have other data in another shard', async () => {
    expect((await verdictOf('byShard', 'wrong'))?.summary).toBe('n1, n2 caught up and agreed after healing.');
  });

  it('gets a warning without claims, and nothing with an empty list', async () => {
    const verdict = await verdictOf('byReads', 'wrong', 'undefined');
    expect([verdict?.valid, verdict?.warning]).toEqual([true, expect.stringContaining('-1 at n3')]);
    expect(await verdictOf('byReads', 'wrong', '[]')).toBeUndefined();
  });

  it('does not pass a claim that could not be checked', async () => {
    expect(await verdictOf('opaque', 'wrong')).toBeUndefined();
  });
});

describe('a protocol', async () => {
  const [run] = await simulated({ ...quiet, system: 'raft', nodes: 3 });
  const plan = run?.listed();
  if (plan === undefined || !isListed(plan)) throw new Error('the run has no listed plan');
  const underTest = await systemUnderTestOf(plan);

  it('breaks its claim if a follower is stuck', async () => {
    const raft = underTest.system;
    if (raft.systemKind !== 'protocol') throw new Error('raft is a protocol');
    const create: System['create'] = (env, settings) =>
      raft.create(
        env.self === 'n3'
          ? { ...env, send: () => undefined }
          : { ...env, send: (to, message) => to === 'n3' || env.send(to, message) },
        settings,
      );
    const { verdicts } = await simulate(plan, {
      ...underTest,
      system: { ...raft, claims: ['replicas-agree'], create },
    });
    expect(verdicts['replicas-agree']?.reason).toContain('n3 has not caught up');
    expect(run?.verdicts['replicas-agree']?.summary).toContain('n1, n2, n3 caught up');
  });

  it('is not checked while a fault lasts, as one may in a shrunk schedule', async () => {
    const faults = [{ kind: 'pause', node: 'n3', atMs: 0, untilMs: null }] as const;
    const { verdicts, checks } = await simulate(withSchedule(plan, { faults, healMs: [] }), underTest);
    expect(verdicts).not.toHaveProperty('replicas-agree');
    expect(checks.find(({ name }) => name === 'replicas-agree')).toMatchObject({
      status: 'not-checked',
      reason: 'a fault lasted until the end of the run',
    });
  });
});
