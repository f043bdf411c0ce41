/** Runs the nodes in the script's own process. */

import { end, reports } from './common.ts';
import { contextOf } from './nodes.ts';
import { startLibrary, type Method, type NodeMethods, type Report } from './supplied.ts';

const nodes: Record<string, Partial<NodeMethods>> = {};

export async function startNode(name: string): Promise<void> {
  nodes[name] = await startLibrary(await contextOf(name));
}

export function call(name: string, method: Method, ...args: string[]): Promise<unknown> {
  const node = nodes[name] as NodeMethods;
  return node[method](...args);
}

export function report(event: Report): void {
  reports.push(event);
}

export function watchForCrashes(): void {
  process.on('uncaughtException', (error) => end(`a node ended by itself: ${String(error)}`));
}
