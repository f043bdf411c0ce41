/** The mistakes in a definition's needed servers, faults and own parts that show when it loads. */

import { expect, it } from 'vitest';
import { checkDefinition } from '../../../src/runner/resolve/definition.ts';
import { loadAnySystem } from '../../../src/runner/resolve/extensions.ts';
import { checkWorkload, loadOwnParts } from '../../../src/runner/resolve/own-parts.ts';
import { defineWorkload } from '../../../src/workloads/definition.ts';
import { workloads } from '../../../src/workloads/index.ts';
import { defineSystem } from '../../../src/definitions/define.ts';
import { scriptedSystemUnderTest } from '../scripted-cluster.ts';

const run = () => ({ command: ['server'] });
const start = () => ['command'];
const base = { name: 'mine', workloads: ['register'], run, port: 80, client: () => ({}) };

function problemOf(fields: object): string | null {
  try {
    checkDefinition('mine.ts', defineSystem({ ...base, ...fields }));
    return null;
  } catch (thrown) {
    return (thrown as Error).message;
  }
}

it.each<[object, string | null]>([
  [{ needs: { db: { run, port: 1 }, 'api.example.com': () => new Response(), localhost: { run, port: 2 } } }, null],
  [{ needs: { n1: { run, port: 1 } } }, 'is taken'],
  [{ needs: { db: { run } } }, 'has neither "port" nor "ready"'],
  [{ needs: { localhost: () => new Response() } }, 'has to be a server with a "port"'],
  [{ needs: { localhost: { run, ready: start } } }, 'has to be a server with a "port"'],
  [{ survives: ['partitions'] }, 'did you mean "partition"?'],
  [{ compose: { file: 'a.yml', nodes: ['a', 'b'], others: ['c'] } }, null],
  [{ compose: { file: 'a.yml', nodes: ['a'], others: ['a'] } }, 'names the service a twice'],
  [{ badDisk: { survives: ['loss'], repair: 'rejoin' } }, 'needs "join" and "leave"'],
  [{ badDisk: { survives: ['loss'], repair: 'rejoin' }, join: start, leave: start }, null],
  [{ badDisk: { survives: ['loss'] } }, null],
  [{ faultCommands: { kill: { start } } }, 'has the name of a bundled fault'],
  [{ family: 'leaderles' }, 'did you mean "leaderless"'],
  [{ family: 'leaderless' }, null],
])('a definition is refused with its first mistake (%#)', (fields, problem) => {
  expect(problemOf(fields)).toEqual(problem && expect.stringContaining(problem));
});

it('a workload may extend only one that fits its system', async () => {
  const extending = (name: string) => defineWorkload({ name: 'mine', extends: name });
  const ofProtocols = workloads.find(({ needs }) => needs === undefined)?.name ?? '';
  const servers = scriptedSystemUnderTest().system;
  const { system: raft } = await loadAnySystem('raft');
  expect([
    checkWorkload(extending('register'), servers, 'a.ts').name,
    checkWorkload(extending(ofProtocols), raft, 'a.ts').name,
  ]).toEqual(['mine', 'mine']);
  expect(() => checkWorkload(extending(ofProtocols), servers, 'a.ts')).toThrow(
    `extends ${ofProtocols}, which is for protocols`,
  );
});

it('a definition has parts of its own only if it lists some', async () => {
  const partsOf = (fields: object) => loadOwnParts(scriptedSystemUnderTest({ fields }).system, 'mine.ts');
  expect(await partsOf({})).toBeNull();
  expect((await partsOf({ checkers: [{ name: 'own', check: () => ({ valid: true }) }] }))?.ownCheckers).toMatchObject([
    { name: 'own' },
  ]);
});
