// @module-tag posix

import { chmodSync, existsSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it, onTestFinished, vi } from 'vitest';
import { userCache } from '../../src/core/cache-folders.ts';

const home = mkdtempSync(join(tmpdir(), 'clew-home-'));
vi.stubEnv('XDG_CACHE_HOME', home);
afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(home, { recursive: true });
});

it("under sudo, nothing is created in the other user's cache", () => {
  const getuid = vi.spyOn(process, 'getuid').mockReturnValue(statSync(home).uid + 1);
  vi.stubEnv('TMPDIR', home);
  onTestFinished(() => getuid.mockRestore());
  // The pretended user owns no folder at all, so the fallback is refused too.
  expect(userCache).toThrow(/clew-cache-\d+ is not a directory/);
  expect(existsSync(join(home, 'clew'))).toBe(false);
});

it('the cache folder for programs is writable only by this user', () => {
  const folder = userCache();
  expect(folder).toBe(join(home, 'clew'));
  expect(statSync(folder).mode & 0o777).toBe(0o700);
  chmodSync(folder, 0o777);
  expect(userCache).toThrow(`${folder} is not a directory that only this user can write`);
});
