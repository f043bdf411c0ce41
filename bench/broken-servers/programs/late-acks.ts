/**
 * Sets on Raft. A write waits until its position in the log is committed.
 * The bug: a deposed leader then acknowledges the write, although its successor has put another entry there.
 */

import { configuration } from './http.ts';
import { confirmed, propose, requireCommitInTerm, runRaft, termAt } from './raft.ts';

const { hasBug } = configuration();
const sets = new Map<string, readonly number[]>();
const elementsOf = (key: string) => sets.get(key) ?? [];

function read({ key }: { key: string }): Promise<readonly number[]> {
  requireCommitInTerm();
  return confirmed(elementsOf(key));
}

async function add({ key, element }: { key: string; element: number }): Promise<void> {
  const { position, term } = await propose({ key, value: element });
  if (!hasBug && termAt(position) !== term) throw new Error('overwritten by another leader');
}

void runRaft(({ key, value }) => sets.set(key, [...elementsOf(key), value]), { read, add });
