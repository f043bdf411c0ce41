/**
 * Registers on Raft. The leader reads what it has committed, and then confirms with a majority that it still leads.
 * The bug: a new leader does so before it has committed an entry of its term, and may miss the last writes before it.
 */

import { configuration } from './http.ts';
import { confirmed, propose, requireCommitInTerm, runRaft, termAt, type Command } from './raft.ts';

const { hasBug } = configuration();
const registers = new Map<string, number>();

function read({ key }: { key: string }): Promise<number | undefined> {
  if (!hasBug) requireCommitInTerm();
  return confirmed(registers.get(key));
}

async function write(command: Command): Promise<void> {
  const { position, term } = await propose(command);
  if (termAt(position) !== term) throw new Error('overwritten by another leader');
}

void runRaft(({ key, value }) => registers.set(key, value), { read, write });
