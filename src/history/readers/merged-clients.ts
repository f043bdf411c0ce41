/**
 * Decides which clients of merged files are the same. Each client of each file is a process of its own at first. Those
 * with one name become one, unless their calls overlap: programs that each number their threads from 0 write such files.
 */

import { NEVER } from '../columns.ts';
import type { HistoryBuilder } from './history-builder.ts';
import type { Processes } from './processes.ts';

interface FileClient {
  readonly file: string;
  /** Undefined if the file names no client, and so stands for one. */
  readonly name: number | string | undefined;
}

export class MergedClients {
  /** By their numbers in the columns, until they are united. */
  readonly #clients: FileClient[] = [];

  /** Returns the process for a client that its file has not had before. */
  add(processes: Processes, file: string, name: FileClient['name']): number {
    const client = { file, name };
    this.#clients.push(client);
    return processes.added(nameInFile(client));
  }

  /** Gives the rows their final processes. Returns notes for the user. */
  unite({ builder, processes }: HistoryBuilder): readonly string[] {
    const overlapping = this.#overlappingNames(builder);
    const names = this.#clients.map((client) =>
      client.name === undefined || overlapping.has(client.name) ? nameInFile(client) : client.name,
    );
    const keepsNumbers = names.every((name) => typeof name === 'number');
    const numbers = new Map([...new Set(names)].map((name, number) => [name, keepsNumbers ? Number(name) : number]));
    const { process } = builder.growing();
    for (let row = 0; row < builder.rows(); row++)
      process[row] = numbers.get(names[process[row] as number] as number | string) as number;
    processes.replaceNames(keepsNumbers ? [] : [...numbers.keys()].map(describe));
    return this.#notes(overlapping);
  }

  #overlappingNames(builder: HistoryBuilder['builder']): ReadonlySet<FileClient['name']> {
    const { process, completed, invokedAt, completedAt } = builder.growing();
    const shared = new Set(this.#inSeveralFiles().map(([{ name }]) => name));
    const rows = Array.from({ length: shared.size === 0 ? 0 : builder.rows() }, (_, row) => row);
    rows.sort((a, b) => (invokedAt[a] as number) - (invokedAt[b] as number));
    const overlapping = new Set<FileClient['name']>();
    /** By name: the call that ends last among those so far. */
    const latest = new Map<FileClient['name'], number>();
    for (const row of rows) {
      const { name } = this.#clients[process[row] as number] as FileClient;
      // A client goes on after a call that never ends.
      if (!shared.has(name) || completed[row] === NEVER || completedAt[row] === Infinity) continue;
      const before = latest.get(name) ?? row;
      const end = completedAt[before] as number;
      const overlaps = (invokedAt[row] as number) < end && (invokedAt[before] as number) < (completedAt[row] as number);
      if (overlaps && process[before] !== process[row]) overlapping.add(name);
      if ((completedAt[row] as number) >= end) latest.set(name, row);
    }
    return overlapping;
  }

  /** For each name that occurs in several files, its first two clients. */
  #inSeveralFiles(): readonly (readonly [FileClient, FileClient])[] {
    return [...Map.groupBy(this.#clients, ({ name }) => name).values()].flatMap(([one, other]) =>
      one?.name === undefined || other === undefined ? [] : [[one, other] as const],
    );
  }

  #notes(overlapping: ReadonlySet<FileClient['name']>): readonly string[] {
    const shared = this.#inSeveralFiles();
    const united = shared.find(([{ name }]) => !overlapping.has(name));
    const separate = shared.find(([{ name }]) => overlapping.has(name));
    const where = ([one, other]: readonly [FileClient, FileClient]): string =>
      `${describe(one.name ?? '')} occurs in ${one.file} and in ${other.file}`;
    const notes: string[] = [];
    if (united !== undefined) notes.push(`${where(united)}, and counts as one client.`);
    if (separate !== undefined)
      notes.push(`${where(separate)} with overlapping calls, and counts as a client in each.`);
    if (this.#clients.some(({ name }) => name === undefined)) notes.push('a file that names no client counts as one.');
    return notes;
  }
}

const describe = (name: number | string): string => (typeof name === 'number' ? `client ${name}` : name);

const nameInFile = ({ file, name }: FileClient): string => (name === undefined ? file : `${describe(name)} of ${file}`);
