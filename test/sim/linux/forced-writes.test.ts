/** Imitates a kernel that enforces the protection of pages for /proc/PID/mem. `test/machines` boots a real one. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { Stub } from '../../../src/sim/linux/stub.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { canCompile, compile } from './compile.ts';
import { simulated } from './simulated.ts';

const folder = temporaryFolder('forced-writes');
const build = (name: string): string => compile(join(import.meta.dirname, `programs/${name}.c`), folder);
afterEach(() => void vi.restoreAllMocks());

/** Returns the directions of the refused transfers. */
function enforceProtection(): string[] {
  const { transfer } = Stub.prototype;
  const refused: string[] = [];
  vi.spyOn(Stub.prototype, 'transfer').mockImplementation(function (this: Stub, direction, address, bytes) {
    this.keepingLastStop(() => undefined);
    const mappings = readFileSync(`/proc/${this.real.pid}/maps`, 'utf8').matchAll(/^(\w+)-(\w+) (\S+)/gm);
    const isProtected = [...mappings].some(
      ([, start = '', end = '', rights = '']) =>
        parseInt(start, 16) < address + bytes.length &&
        address < parseInt(end, 16) &&
        !rights.includes(direction.charAt(0)),
    );
    if (isProtected) refused.push(direction);
    return !isProtected && transfer.call(this, direction, address, bytes);
  });
  return refused;
}

describe.runIf(canCompile)('without forced access to memory', () => {
  it.each([
    ['mutex-polling', /^\d+ rounds$/, 'write'],
    ['protected-pages', /^moved$/, 'read'],
  ])('%s has the same run', async (name, line, direction) => {
    const program = build(name);
    const { hash } = await simulated([program]);
    const refused = enforceProtection();
    expect(await simulated([program])).toMatchObject({ how: 'code 0', lines: [expect.stringMatching(line)], hash });
    expect(refused).toContain(direction);
  });
});
