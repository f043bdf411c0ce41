/** How long clients go on after the healing, which comes at 6 s on this scripted cluster. */

import { expect, it } from 'vitest';
import { runScript, type Script } from '../../scripted-cluster.ts';

const faults = [{ kind: 'pause', nodes: ['n2'], s: 5, forS: 0.5 }];
const downUntil = (endS: number, fields = {}): Script => ({
  faults,
  fields,
  serve: ({ s }) => (s > 5 && s < endS ? 'refuse' : undefined),
});

it('the final reads wait until the system serves again, and no longer', async () => {
  const { load, reasons, verdicts } = await runScript(downUntil(12));
  expect(Math.floor(load.endMs / 1000)).toBe(12);
  expect([reasons, verdicts['recovery-time']]).toEqual([[], undefined]);
});

it('a recovery beyond a default limit is a warning, and one beyond a declared limit is a violation', async () => {
  const slow = await runScript(downUntil(25));
  expect(slow.reasons).toEqual([]);
  expect(slow.verdicts['recovery-time']?.warning).toMatch(
    /^After the faults, no update succeeded for 19 s, and Clew expects at most 10 s\./,
  );
  const late = await runScript(downUntil(25, { recoversWithinS: 3 }));
  expect(late.failures.map(({ check }) => check)).toEqual(['operations-served']);
  expect(late.verdicts['operations-served']?.advice).toContain('"recoversWithinS: 3"');
});

it('a system that is allowed stale reads gets its final reads as soon as all nodes return the same', async () => {
  const script = (staleUntilS: number): Script => ({
    faults,
    fields: { consistency: 'convergence', recoversWithinS: 30 },
    serve: ({ f, node, s }) =>
      f !== 'write' && node === 'n2' && s > 5 && s < staleUntilS ? { value: null } : undefined,
  });
  expect((await runScript(script(0))).load.endMs).toBeLessThan(9000);
  const { load, reasons } = await runScript(script(15));
  expect([Math.floor(load.endMs / 2000), reasons]).toEqual([7, []]);
});

it('a node that serves only some calls since a fault is asked again, and gets a warning', async () => {
  let calls = 0;
  const { verdicts, reasons } = await runScript({
    faults,
    serve: ({ node, f, s }) => (node === 'n3' && f === 'read' && s > 5 && calls++ % 2 === 0 ? 'refuse' : undefined),
  });
  expect(reasons).toEqual([]);
  expect(verdicts['error-rate']?.warning).toBe(
    'n3 keeps failing calls without a fault: 6 of 12 calls of "read" in new sessions, the last with: refused.',
  );
});

it('a follower that never takes updates is a standby, and a node that stops taking them is not', async () => {
  const script = (fromS: number): Script => ({
    faults,
    fields: { recoversWithinS: 2 },
    serve: ({ node, f, s }) => (node !== 'n1' && f === 'write' && s >= fromS ? 'refuse' : undefined),
  });
  expect((await runScript(script(0))).reasons).toEqual([]);
  expect((await runScript(script(5))).reasons[0]).toMatch(/^"write" is not served at n[23]/);
});

it('a key whose final reads all fail leaves the run without a verdict', async () => {
  const { verdicts } = await runScript({
    rules: { checks: ['final-state'] },
    serve: ({ f, key, s }) => (f === 'read' && key === 'k1' && s > 7 ? 'refuse' : undefined),
  });
  expect(verdicts['final-reads']).toMatchObject({ valid: 'unknown', unreadKeys: ['k1'] });
});
