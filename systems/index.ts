/** All systems that ship with Clew, in chapters by the kind of guarantee they give. */

import * as agreement from './agreement/index.ts';
import * as messages from './messages/index.ts';
import * as order from './order/index.ts';
import type { System } from '../src/definitions/protocol.ts';
import type { ServerSystem } from '../src/definitions/server.ts';
import * as real from './servers/index.ts';
import * as services from './services/index.ts';
import * as stores from './stores/index.ts';
import * as transactions from './transactions/index.ts';

/** A group of systems with similar guarantees. */
export interface Chapter {
  /** The folder that contains one subfolder for each system. */
  readonly folder: string;
  readonly title: string;
  readonly systems: readonly System[];
}

export const chapters: readonly Chapter[] = [
  { folder: 'order', title: 'Replicated state machines', systems: Object.values(order) },
  { folder: 'agreement', title: 'Consensus on one value, or on a chain of blocks', systems: Object.values(agreement) },
  { folder: 'services', title: 'Coordination services', systems: Object.values(services) },
  { folder: 'messages', title: 'Message-passing algorithms', systems: Object.values(messages) },
  { folder: 'stores', title: 'Stores with other guarantees', systems: Object.values(stores) },
  { folder: 'transactions', title: 'Distributed transactions', systems: Object.values(transactions) },
];

/**
 * The protocols that ship with Clew, each with its mutants and invariants.
 * @see docs/reference/systems.md
 */
export const systems: readonly System[] = chapters.flatMap((chapter) => chapter.systems);

/**
 * Third-party servers, defined in `servers/`. They get `recognizableValues` only here, so that a definition which spreads
 * one of those modules, and brings its own client, does not inherit it. `maelstrom` runs the user's program.
 */
export const servers: readonly ServerSystem[] = Object.values(real).map((server) =>
  server === real.maelstrom ? server : { ...server, recognizableValues: true },
);
