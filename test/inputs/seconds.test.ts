/** A number of seconds that looks like milliseconds is refused in a deadline, and gets a warning elsewhere. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { checkArguments, checkInput } from '../../src/core/inputs/check.ts';
import { clewAlone } from '../cli/clew.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const folder = temporaryFolder('seconds');
let inputs = 0;

function warningsOf(action: (subject: string) => unknown): string {
  using write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  action(`input ${++inputs}`);
  return write.mock.calls.map(([line]) => String(line)).join('');
}

const definition = { name: 'store', description: '', workloads: [], survives: [], client: () => ({}) };
const ofDefinition = (fields: object): string =>
  warningsOf((subject) => checkInput('ServerSystem', { ...definition, ...fields }, { subject, isStrict: true }));

const doubt = 'is in seconds, so 10000 is about 167 minutes: for 10000 ms, write 10';

it.each(['recoversWithinS', 'answersWithinS'])('%s: 10000 is refused, and the way out is not', (field) => {
  expect(() => ofDefinition({ [field]: 10_000 })).toThrow(`"${field}" ${doubt}, or else 10001`);
  expect(ofDefinition({ [field]: 10_001 })).toBe('');
});

it('outageS: 10000 gets a warning, and is not refused', () => {
  expect(ofDefinition({ outageS: 10_000 })).toContain(`"outageS" ${doubt}`);
});

it.each([
  { recoversWithinS: 10 },
  { startsWithinS: 1800 },
  { outageS: 36_000 },
  { maxClockSkewMs: 5000 },
  { port: 8000 },
])('%j gets no warning', (fields) => expect(ofDefinition(fields)).toBe(''));

it('an argument in seconds gets the warning', () => {
  expect(warningsOf((subject) => checkArguments('sleep', [1500], { subject }))).toContain('for 1500 ms, write 1.5');
});

it('an option in the configuration file gets the warning', { tags: ['long'] }, async () => {
  const config = join(folder, 'clew.config.mjs');
  writeFileSync(config, 'export default { timeLimit: 60000 };');
  const { stderr } = await clewAlone(['test', 'no-such-system', '--config', config]);
  expect(stderr).toContain('timeLimit is in seconds, so 60000 is about 1000 minutes');
});
