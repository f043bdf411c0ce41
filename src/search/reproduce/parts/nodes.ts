/** Starts the nodes, each with a temporary folder. */

import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { names, needsOf, settings, startNode, type NodeContext } from './supplied.ts';

const home = mkdtempSync(`${tmpdir()}/reproduce-`);
process.on('exit', () => rmSync(home, { recursive: true, maxRetries: 9 }));
process.on('SIGINT', () => process.exit(2));

export function folderOf(name: string): string {
  mkdirSync(`${home}/${name}`, { recursive: true });
  return `${home}/${name}`;
}

export async function contextOf(name: string): Promise<NodeContext> {
  return { name, needs: await needsOf(name), directory: folderOf(name), settings };
}

export async function startNodes(): Promise<void> {
  await Promise.all(names.map(startNode));
  await sleep(1000);
}
