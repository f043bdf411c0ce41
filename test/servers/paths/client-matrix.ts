/** Every hook of a client on every path of a call. A new hook does not compile until each path says what becomes of it. */

import { join } from 'node:path';
import { expect } from 'vitest';
import type { ClientHooks } from 'clew/workload';
import type { NodeEvent } from '../../../src/cluster/cluster.ts';
import type { History } from '../../../src/history/operation.ts';

export const clients = join(import.meta.dirname, 'clients.clew.ts');
const program = join(import.meta.dirname, 'program.clew.ts');

type Hook = keyof ClientHooks | 'setup' | 'teardown';
/** Whose hook is called. `unused`: the workload has nothing that needs it. */
type Cell = 'definition' | 'own' | 'both' | 'unused';

export interface ClientPath {
  readonly path: string;
  readonly system: string;
  readonly workload: string;
  readonly hooks: Readonly<Record<Hook, Cell>>;
}

const hooksOf = (owner: Cell, lifetime: Cell, sessions: Cell = 'unused'): ClientPath['hooks'] => ({
  host: owner,
  final: owner,
  takeStatements: owner,
  close: owner,
  resumeSession: sessions,
  sessionToken: sessions,
  setup: lifetime,
  teardown: lifetime,
});

const row = (path: string, workload: string, hooks: ClientPath['hooks'], system = clients): ClientPath => ({
  path,
  system,
  workload,
  hooks,
});

export const clientPaths: readonly ClientPath[] = [
  row('a bundled workload', 'register', hooksOf('definition', 'unused')),
  row('bundled sessions', 'register-sessions', hooksOf('definition', 'unused', 'definition')),
  row('a plain Workload', clients, hooksOf('definition', 'unused')),
  row("declared operations at the definition's client", 'declared', hooksOf('definition', 'own')),
  row('declared operations at an own client', 'own', hooksOf('own', 'own')),
  // Without `operatesOn`, a declared workload has no replicas to compare.
  row('operations with other names', 'own-names', { ...hooksOf('own', 'own'), final: 'unused' }),
  row('inherited operations', 'extends', hooksOf('definition', 'own')),
  // The definition's client is open for the operations that the workload's lacks.
  row('inherited operations at an own client', 'extends-own', { ...hooksOf('own', 'own'), close: 'both' }),
  row('inherited sessions at an own client', 'sessions-own', { ...hooksOf('own', 'own', 'own'), close: 'both' }),
  row('inherited and added operations', 'extends-more', { ...hooksOf('both', 'own'), final: 'definition' }),
  // The protocol of client programs has no statements.
  row(
    'a client program',
    'register-sessions',
    { ...hooksOf('definition', 'unused', 'definition'), takeStatements: 'unused' },
    program,
  ),
];

const cellOf = (has: (owner: string) => boolean): Cell =>
  has('own') ? (has('definition') ? 'both' : 'own') : has('definition') ? 'definition' : 'unused';

/** Compares what a run has done with the path's row. */
export function expectRow({ hooks }: ClientPath, history: History, events: readonly NodeEvent[]): void {
  const completions = history.filter(({ type, process }) => type !== 'invoke' && process !== 'nemesis');
  const served = completions.filter(({ type }) => type === 'ok');
  const printed = (hook: string): Cell =>
    cellOf((owner) => events.some(({ name }) => name.endsWith(`HOOK ${owner} ${hook}`)));
  // The threads of n2 and n3 call n1. A result of `final` is from the thread's own node.
  const threeNodes = served.slice(0, 12).map(({ node }) => node);
  const found: ClientPath['hooks'] = {
    host: threeNodes.every((node) => node === 'n1') ? hooks.host : 'unused',
    takeStatements: printed('takeStatements'),
    final: printed('final'),
    close: printed('close'),
    resumeSession: printed('resumeSession'),
    sessionToken: printed('sessionToken'),
    setup: printed('setup'),
    teardown: printed('teardown'),
  };
  expect(found).toEqual(hooks);
  expect(served.length).toBeGreaterThan(12);
  expect(completions.filter(({ error }) => error?.includes('busy'))).toMatchObject([{ type: 'fail', node: 'n1' }]);
  expect(completions.filter(({ type }) => type === 'info').map(({ f }) => f)).toContainEqual(
    expect.stringMatching(/write|put/),
  );
}
