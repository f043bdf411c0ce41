/** Saves the documents of a MongoDB, and restores them while the service stays connected. Indexes stay as they are. */

import { deserialize, serialize, type Document } from 'bson';
import type { Tables } from '../../../definitions/server.ts';
import { withExchange, type Exchange } from '../exchange.ts';

/** The header of an OP_MSG, its flags, and the kind of its only section. */
const headBytes = 21;
const opMessage = 2013;
const batchSize = 1_000_000;

async function send(connection: Exchange, $db: string, command: Document): Promise<Document> {
  const request = Buffer.concat([Buffer.alloc(headBytes), serialize({ ...command, $db })]);
  request.writeInt32LE(request.length, 0);
  request.writeInt32LE(opMessage, 12);
  const reply = await connection.ask(request, (bytes) => {
    const length = bytes.length < 4 ? Infinity : bytes.readInt32LE(0);
    if (bytes.length < length) return null;
    // Numbers keep their BSON types.
    return {
      value: deserialize(bytes.subarray(headBytes, length), { promoteValues: false, bsonRegExp: true }),
      length,
    };
  });
  if (Number(reply['ok']) !== 1) throw new Error(String(reply['errmsg']));
  return reply;
}

const batchOf = (reply: Document): readonly Document[] => (reply['cursor'] as { firstBatch: Document[] }).firstBatch;

async function collectionsOf(connection: Exchange): Promise<readonly (readonly [database: string, name: string])[]> {
  const { databases } = await send(connection, 'admin', { listDatabases: 1, nameOnly: true });
  const all: (readonly [string, string])[] = [];
  for (const { name: database } of databases as readonly { readonly name: string }[]) {
    // The real server keeps its own state in these.
    if (['admin', 'config', 'local'].includes(database)) continue;
    const listed = batchOf(await send(connection, database, { listCollections: 1, nameOnly: true }));
    for (const { name, type } of listed)
      if (type !== 'view' && !String(name).startsWith('system.')) all.push([database, String(name)]);
  }
  return all;
}

export async function snapshot(host: string, port: number): Promise<() => Promise<void>> {
  const inserts: (readonly [database: string, command: Document])[] = [];
  await withExchange(host, port, async (connection) => {
    for (const [database, name] of await collectionsOf(connection)) {
      const documents = batchOf(await send(connection, database, { find: name, batchSize }));
      if (documents.length > 0) inserts.push([database, { insert: name, documents }]);
    }
  });
  return () =>
    withExchange(host, port, async (connection) => {
      for (const [database, name] of await collectionsOf(connection))
        await send(connection, database, { delete: name, deletes: [{ q: {}, limit: 0 }] });
      for (const [database, command] of inserts) await send(connection, database, command);
    });
}

export function tables(host: string, port: number): Promise<Tables> {
  return withExchange(host, port, async (connection) => {
    const all: Record<string, readonly Document[]> = {};
    for (const [database, name] of await collectionsOf(connection))
      all[`${database}.${name}`] = batchOf(await send(connection, database, { find: name, batchSize }));
    // Ids, dates and numbers of BSON have plain forms in JSON.
    return JSON.parse(JSON.stringify(all)) as Tables;
  });
}
