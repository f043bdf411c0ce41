/** The example of OpenLDAP, on real processes. It needs root and slapd, which .ci/install-release unpacks. */

import { existsSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { runTest } from '../../../src/public/index.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { installedExample } from './installed.ts';

const root = (process.env['OPENLDAP_ROOT'] ??= `${process.env['CLEW_SERVERS'] ?? '/opt/clew-servers'}/openldap`);
const storeDirectory = temporaryFolder('openldap-runs');

describe.skipIf(process.getuid?.() !== 0 || !existsSync(`${root}/usr/sbin/slapd`))('OpenLDAP before 2.6.11', () => {
  const system = installedExample('openldap');
  const run = async (workload: string, seed: number) =>
    (await runTest({ system, workload, seed, cluster: 'netns', faults: ['none'], timeLimitS: 12, storeDirectory }))
      .runs[0];

  it('diverges after concurrent writes in four of five tests without faults', async () => {
    const reasons: string[] = [];
    for (const seed of [1, 2, 3, 4, 5]) reasons.push((await run('register', seed))?.reason ?? 'valid');
    expect(
      reasons.filter((reason) => reason.includes('did not converge')).length,
      reasons.join('\n'),
    ).toBeGreaterThanOrEqual(4);
  });

  it('converges on sets, whose elements each provider lists in its own order', async () => {
    expect(await run('set', 1)).toMatchObject({ valid: true });
  });
});
