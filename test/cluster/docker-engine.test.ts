import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';

import { engineMessageOf, whyNoEngine, engineTraits, openEngine } from '../../src/cluster/docker/engine.ts';
import { dockerPlatform } from '../../src/cluster/docker/platform.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const machine = { platform: 'linux', kernel: '6.1.0', architecture: 'x64' };
const native = { OSType: 'linux', OperatingSystem: 'Debian 12', KernelVersion: '6.1.0', Architecture: 'x86_64' };

describe('the traits of an engine', () => {
  test("a native engine's nodes are reachable", () => {
    expect(engineTraits(native, machine)).toEqual({ apart: null, isPodman: false, runsOurPrograms: true });
    expect(engineTraits({ ...native, BuildahVersion: '1.28.2' }, machine).isPodman).toBe(true);
  });

  test.each([
    ['Docker Desktop has its own kernel', { ...native, OperatingSystem: 'Docker Desktop' }, machine, 'virtual machine'],
    ['so has any other kernel', { ...native, KernelVersion: '6.2.0' }, machine, 'another kernel'],
    ['rootless has its own network', { ...native, SecurityOptions: ['name=rootless'] }, machine, 'without root'],
  ])('%s: its nodes are unreachable', (_what, info, where, reason) => {
    expect(engineTraits(info, where).apart).toContain(reason);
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

const folder = temporaryFolder('engine');

test.runIf(process.platform === 'linux')('an engine that reports being rootless is offered no power cuts', async () => {
  const info = JSON.stringify({ ...native, SecurityOptions: ['name=rootless'] });
  const socket = join(folder, 'docker.sock');
  const server = createServer((_, response) => response.end(info)).listen(socket);
  onTestFinished(() => {
    server.close();
    vi.unstubAllEnvs();
  });
  await once(server, 'listening');
  vi.stubEnv('DOCKER_HOST', `unix://${socket}`);
  await openEngine();
  expect(dockerPlatform({ runId: 'none', nodes: [], losesPower: true }).capabilities.power).toContain('without root');
  vi.stubEnv('CLEW_DOCKER_APART', '1');
  expect((await openEngine()).apart).toBe('CLEW_DOCKER_APART=1');
});
