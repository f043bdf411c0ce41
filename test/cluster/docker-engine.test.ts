import { describe, expect, test } from 'vitest';

import { engineMessageOf, whyNoEngine, engineTraits } from '../../src/cluster/docker/engine.ts';
import { isTaken } from '../../src/cluster/docker/network.ts';

const machine = { platform: 'linux', architecture: 'x64' };
const native = { OSType: 'linux', Architecture: 'x86_64' };

describe('the traits of an engine', () => {
  test('are read from its own report', () => {
    expect(engineTraits(native, machine)).toEqual({ isRootless: false, isPodman: false, runsOurPrograms: true });
    expect(engineTraits({ ...native, BuildahVersion: '1.28.2' }, machine).isPodman).toBe(true);
    expect(engineTraits({ ...native, SecurityOptions: ['name=rootless'] }, machine).isRootless).toBe(true);
  });

  test.each([
    ['another processor', machine, 'aarch64', false],
    ['the same processor by its other name', { ...machine, architecture: 'arm64' }, 'aarch64', true],
    ['another system', { ...machine, platform: 'darwin' }, 'x86_64', false],
  ])('local binaries in its containers: %s', (_what, where, Architecture, runs) => {
    expect(engineTraits({ ...native, Architecture }, where).runsOurPrograms).toBe(runs);
  });
});

describe('an engine that can not be used', () => {
  const failing = (code: string) => Object.assign(new Error(`connect ${code} /x`), { code });

  test.each([
    ['ENOENT', /^no Docker engine answers at \/x: start it, or name another with DOCKER_HOST$/],
    ['ECONNREFUSED', /^no Docker engine answers at \/x: start it/],
    ['EACCES', /^no permission .* add yourself to the group docker/],
    ['EPIPE', /can't be used: connect EPIPE/],
  ])('%s is explained in one line', (code, expected) => {
    const line = whyNoEngine('/x', failing(code));
    expect(line).toMatch(expected);
    expect(line).not.toContain('\n');
  });

  test('is quoted without the HTTP details', () => {
    const error = Object.assign(new Error('(HTTP code 409) conflict - the name is\n taken '), {
      json: { message: 'the name is\n taken' },
    });
    expect(engineMessageOf(error)).toBe('the name is taken');
    expect(engineMessageOf(new Error('socket hang up'))).toBe('socket hang up');
  });
});

test("Podman's refusal of a subnet leads to another one", () => {
  expect(isTaken('subnet 10.87.3.0/24 is already used on the host or by another config')).toBe(true);
});
