/**
 * A log-structured store, in which the row with the highest sequence number wins. It flushes its memtable to tables,
 * and merges the two smallest tables when there are too many.
 * The bug: all merged rows get the highest sequence number among them, and may hide newer rows of another table.
 */

import { readdirSync, unlinkSync } from 'node:fs';
import { openLog, readJson, replaceDurably } from './files.ts';
import { configuration, serve } from './http.ts';

interface Row {
  readonly key: string;
  readonly value: number;
  readonly sequence: number;
}

const { hasBug, directory } = configuration();
const rowsPerMemtable = 20;
const maxTables = 4;
const logPath = `${directory}/log`;
const pathOf = (table: number) => `${directory}/${table}`;

let log = openLog<Row>(logPath);
let memtable = [...log.recovered];
const names = readdirSync(directory).filter((name) => /^\d+$/.test(name));
const tables = new Map(names.map(Number).map((table) => [table, readJson<Row[]>(pathOf(table), [])]));
const allRows = () => [memtable, ...tables.values()].flat();
const highestSequence = (rows: readonly Row[]) => rows.reduce((highest, row) => Math.max(highest, row.sequence), 0);
let lastSequence = highestSequence(allRows());

function newestOfEachKey(rows: readonly Row[]): Row[] {
  const oldestFirst = rows.toSorted((a, b) => a.sequence - b.sequence);
  return [...new Map(oldestFirst.map((row) => [row.key, row])).values()];
}

function addTable(rows: Row[]): void {
  const table = Math.max(0, ...tables.keys()) + 1;
  replaceDurably(pathOf(table), JSON.stringify(rows));
  tables.set(table, rows);
}

/** A crash in a flush or a compaction leaves some rows twice, which does no harm. */
function flush(): void {
  addTable(newestOfEachKey(memtable));
  memtable = [];
  log.close();
  replaceDurably(logPath, '');
  log = openLog(logPath);
}

function compact(): void {
  const inputs = [...tables].toSorted(([, a], [, b]) => a.length - b.length).slice(0, 2);
  const merged = newestOfEachKey(inputs.flatMap(([, rows]) => rows));
  const sequence = highestSequence(merged);
  addTable(hasBug ? merged.map((row) => ({ ...row, sequence })) : merged);
  for (const [table] of inputs) {
    unlinkSync(pathOf(table));
    tables.delete(table);
  }
}

function read({ key }: { key: string }): number | null {
  return newestOfEachKey(allRows().filter((row) => row.key === key))[0]?.value ?? null;
}

function write({ key, value }: { key: string; value: number }): void {
  const row = { key, value, sequence: ++lastSequence };
  log.append(row);
  memtable.push(row);
  if (memtable.length >= rowsPerMemtable) flush();
  if (tables.size > maxTables) compact();
}

function cas({ key, from, to }: { key: string; from: number | null; to: number }): boolean {
  if (read({ key }) !== from) return false;
  write({ key, value: to });
  return true;
}

serve({ read, write, cas });
