/** Defines `server.ts` in several shapes, and with single fields that ask for a check or a fault. */

import { defineSystem, type ServerNode } from '../../../src/public/system.ts';
import type { Json } from '../../../src/definitions/protocol.ts';
import type { ServerDefinition } from '../../../src/definitions/server.ts';
import type { Bug } from './bugs.ts';
import { methodsFor, open } from './client.ts';
import { port } from './wire.ts';

type Fields = Partial<ServerDefinition>;

async function call<Result = Json>(node: ServerNode, method: string): Promise<Result> {
  const connection = await open(node);
  return (await connection.call(method).finally(connection.close)) as Result;
}

const status = (node: ServerNode) => call<Record<string, Json>>(node, 'status');

type Launcher = (...given: Parameters<NonNullable<Fields['run']>>) => {
  command: string[];
  env: Record<string, string>;
};

const runWith =
  (envOf: (node: ServerNode) => object): Launcher =>
  (node, isRestart, joined) => {
    const BUG = (node.settings['bug'] ?? 'none') as Bug;
    const epoch = typeof joined === 'string' && BUG !== 'joins-with-old-prefix' ? joined : '';
    // A gateway has no file that would tell it.
    const IS_RESTART_OF_LAST = String(isRestart && node.name === node.nodes.at(-1)?.name);
    const env = { BUG, IS_RESTART_OF_LAST, ID_PREFIX: `${node.name}-${epoch}`, ...envOf(node) };
    return { command: ['node', `${import.meta.dirname}/server.ts`], env };
  };

function behindGateways(stores: number): Omit<Fields, 'run'> & { readonly run: Launcher } {
  return {
    roles: { store: { count: stores, hasClients: false }, gateway: { count: 2 } },
    run: runWith(({ role, nodes }) =>
      role === 'store' ? {} : { STORES: nodes.flatMap((node) => (node.role === 'store' ? node.host : [])).join() },
    ),
  };
}

export const shapes = {
  /** Every node serves, and none reports a role. */
  equal: { run: runWith(({ index, nodes }) => (index === 0 ? {} : { STORES: nodes[0]?.host })) },
  /** The primary is not the first node, which Clew might prefer. */
  standbys: { run: runWith(({ index }) => ({ ROLE: index === 1 ? 'leader' : 'follower' })), status },
  gateways: behindGateways(1),
  /** Only for `unique-ids`, where a node needs no other. Such a cluster outlives any of its nodes. */
  independent: { run: runWith(() => ({})), claims: ['majority-progress'] },
  'independent-stores': behindGateways(3),
} satisfies Record<string, Fields>;

export type Shape = keyof typeof shapes;

interface Declaration {
  readonly bug: Bug;
  readonly fields: Fields;
  /** What the definition has with or without those fields. */
  readonly besides?: Fields;
}

/** By field: a bug that only this field catches. */
export const declarations = {
  forbiddenLogs: { bug: 'prints-panic', fields: { forbiddenLogs: [/PANIC/] } },
  logFiles: { bug: 'logs-panic', fields: { logFiles: ['server.log'] }, besides: { forbiddenLogs: [/PANIC/] } },
  claims: { bug: 'reports-old-term', fields: { claims: ['monotonic-terms'] }, besides: { status } },
  logStatus: {
    bug: 'logs-old-term',
    fields: { logStatus: [/term (?<term>\d+)/] },
    besides: { status, claims: ['monotonic-terms'] },
  },
  invariant: {
    bug: 'broken-index',
    fields: { invariant: async (node) => (await call<string | null>(node, 'verify')) ?? undefined },
  },
  replicaDigest: {
    bug: 'diverges',
    fields: { replicaDigest: (node) => call(node, 'digest') },
    besides: { claims: ['replicas-agree'] },
  },
  survives: {
    bug: 'late-sync',
    fields: { survives: ['pause', 'kill:one', 'power:all'] },
    besides: { survives: ['pause'] },
  },
  badDisk: { bug: 'ignores-write-error', fields: { badDisk: { survives: ['errors'] } } },
  damage: { bug: 'ignores-corruption', fields: { damage: { files: ['log'], mayRefuse: true } } },
  faultCommands: {
    bug: 'compaction-loses',
    fields: { faultCommands: { compact: { request: (node) => call(node, 'compact') } } },
  },
  upgrade: { bug: 'upgrade-loses', fields: { upgrade: { run: runWith(() => ({ VERSION: '2' })) } } },
  join: {
    bug: 'joins-with-old-prefix',
    fields: { join: () => Promise.resolve(`${Date.now()}-`), leave: () => Promise.resolve() },
  },
  everyCallReturns: { bug: 'drops-request', fields: { everyCallReturns: true }, besides: { claims: [] } },
  failsOn: {
    bug: 'closes-connection',
    fields: { failsOn: ['unexpected-errors', 'slowdown'] },
    besides: { claims: [] },
  },
  // Without any value, Clew would infer it from nodes that all serve.
  everyNodeRecovers: {
    bug: 'refuses-after-restart',
    fields: { everyNodeRecovers: true },
    besides: { claims: [], everyNodeRecovers: false },
  },
  everyNodeUpdates: {
    bug: 'refuses-after-restart',
    fields: { everyNodeUpdates: true },
    besides: { claims: [], everyNodeRecovers: false },
  },
  availability: { bug: 'refuses-often', fields: { availability: () => 0.3 }, besides: { claims: [] } },
  memoryLimitMb: { bug: 'leaks', fields: { memoryLimitMb: 64 } },
} satisfies Partial<Record<keyof ServerDefinition, Declaration>>;

export interface Variant {
  readonly workload: string;
  readonly shape: Shape;
  readonly field?: keyof typeof declarations;
  /** The definition lacks that field, to show that nothing else catches its bug. */
  readonly isOmitted?: boolean;
  /** The definition has a new version, and can roll it back. */
  readonly hasUpgrade?: boolean;
}

function upgradeOf(shape: Shape): Fields {
  const run: Launcher = (...given) => {
    const { command, env } = shapes[shape].run(...given);
    return { command, env: { ...env, VERSION: '2' } };
  };
  return { upgrade: { run, canRollBack: true } };
}

/** The setting `bug` switches a bug on. */
export function definitionOf({ workload, shape, field, isOmitted = false, hasUpgrade = false }: Variant) {
  const declaration: Partial<Declaration> = field === undefined ? {} : declarations[field];
  return defineSystem({
    name: 'switches',
    workloads: [workload],
    recognizableValues: true,
    sizes: [3],
    port,
    claims: [],
    async client(node) {
      const connection = await open(node);
      return { ...methodsFor(workload, connection.call), close: connection.close };
    },
    ...shapes[shape],
    ...(hasUpgrade && upgradeOf(shape)),
    ...declaration.besides,
    ...(!isOmitted && declaration.fields),
  });
}
