import { parse } from 'acorn';
import { analyze } from 'eslint-scope';
import { describe, expect, it } from 'vitest';
import { scriptOf, type Play, type ScriptedKind, type ScriptStep } from '../../../src/search/reproduce/script.ts';

const step = (f: string, ...args: string[]): ScriptStep => ({ atMs: 0, f, args });

const operations: Record<ScriptedKind, readonly ScriptStep[]> = {
  jobs: [step('addJob', 'n1')],
  messages: [step('publish', 'n1')],
  lock: [step('hold', 'n1'), step('holdAtOnce')],
  caches: [step('setAtOnce'), step('setInTurns')],
  invalidation: [step('changeWhileLoading', 'n1')],
};
const nodeFaults = [step('pause', 'n1'), step('resume', 'n1'), step('kill', 'n1'), step('startNode', 'n1')];
const redisFaults = [step('cut', 'n1 to r'), step('join', 'n1 to r'), step('kill', 'r'), step('startRedis', 'r')];

const setups = [
  { servers: [], faults: [] },
  { servers: [], faults: nodeFaults },
  { servers: ['r'], faults: [] },
  { servers: ['r'], faults: redisFaults },
  { servers: ['r'], faults: [...nodeFaults, ...redisFaults] },
];

const plain: Play = {
  kind: 'lock',
  shows: 'promise',
  adapter: './adapter.mjs',
  nodes: ['n1', 'n2'],
  servers: [],
  steps: [],
  settings: {},
  leaseMs: 400,
  toldWithinMs: 300,
  withinS: 240,
};

function undefinedNames(script: string): readonly string[] {
  const tree = parse(script, { ecmaVersion: 'latest', sourceType: 'module', ranges: true });
  const { globalScope } = analyze(tree as never, { ecmaVersion: 2024, sourceType: 'module' });
  return (globalScope?.through ?? []).map(({ identifier }) => identifier.name).filter((name) => !(name in globalThis));
}

it.each(Object.keys(operations) as ScriptedKind[])('each script for %s defines all names that it uses', (kind) => {
  for (const { servers, faults } of setups) {
    for (const shows of ['promise', 'crash'] as const) {
      const script = scriptOf({ ...plain, kind, shows, servers, steps: [...operations[kind], ...faults] });
      expect(undefinedNames(script)).toEqual([]);
    }
  }
});

describe('a script', () => {
  it('counts holders of a lock only during their first lease, if that is the failure', () => {
    expect(scriptOf(plain)).toContain(
      "const countsForMs = Infinity;\nconst overlapLimitMs = 300;\nconst whyWrong = 'neither was told';",
    );
    expect(scriptOf({ ...plain, shows: 'fresh holders' })).toContain(
      "const countsForMs = 320;\nconst overlapLimitMs = 100;\nconst whyWrong = 'no lease had ended';",
    );
  });

  it('makes Redis sync its writes only if it kills Redis', () => {
    const script = (...steps: ScriptStep[]) => scriptOf({ ...plain, servers: ['r'], steps });
    expect(script(step('kill', 'r'))).toContain("redisArguments = ['--appendonly', 'yes', '--appendfsync', 'always'];");
    expect(script(step('kill', 'n1'))).toContain('redisArguments = [];');
  });

  it('waits longer for a crash if a fault never ends', () => {
    const script = (...steps: ScriptStep[]) => scriptOf({ ...plain, shows: 'crash', steps });
    expect(script(step('pause', 'n1'), step('resume', 'n1'))).toMatch(/await sleep\(15000\);\nend\(null\);\n$/);
    expect(script(step('pause', 'n1'))).toMatch(/await sleep\(240000\);\nend\(null\);\n$/);
  });
});
