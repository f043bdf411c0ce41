/** Runs each node in a process of its own, which can be killed and paused. */

import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { end, ignore, reports } from './common.ts';
import { contextOf } from './nodes.ts';
import { processes } from './processes.ts';
import { startLibrary, type Method, type NodeContext, type NodeMethods, type Report } from './supplied.ts';

interface Request {
  readonly requestId: string;
  readonly method: Method;
  readonly args: string[];
}

interface Response {
  readonly requestId: string;
  readonly isOk: boolean;
  readonly value: string | null;
}

// A node is this script in a process of its own, with its context as the argument.
if (process.argv[2] !== undefined) {
  const context = JSON.parse(process.argv[2]) as NodeContext;
  const node = await startLibrary(context);
  process.on('message', (request: Request) => void respond(node as NodeMethods, request));
  process.send?.('ready');
  await new Promise((resolve) => process.once('disconnect', resolve));
  process.exit();
}

async function respond(node: NodeMethods, { requestId, method, args }: Request): Promise<void> {
  const [result] = await Promise.allSettled([node[method](...args)]);
  const isOk = result.status === 'fulfilled';
  // Other results of a library may not be JSON.
  const value = isOk && typeof result.value === 'string' ? result.value : null;
  process.send?.({ requestId, isOk, value } satisfies Response);
}

export function report(event: Report): void {
  process.send?.(event);
}

/** For each node, the last process that became ready. */
const nodes: Record<string, ChildProcess> = {};

export async function startNode(name: string): Promise<void> {
  const child = fork(import.meta.filename, [JSON.stringify(await contextOf(name))]);
  processes[name] = child;
  child.on('error', ignore);
  child.on('exit', (code) => end(`${name} ended by itself with code ${String(code)}`));
  await once(child, 'message');
  child.on('message', (message: Response | Report) => {
    if ('requestId' in message) child.emit(message.requestId, message);
    else reports.push(message);
  });
  nodes[name] = child;
}

export function call(name: string, method: Method, ...args: string[]): Promise<unknown> {
  const child = nodes[name] as ChildProcess;
  const requestId = crypto.randomUUID();
  return new Promise((resolve, reject) => {
    child.once(requestId, ({ isOk, value }: Response) => {
      if (isOk) resolve(value);
      else reject(new Error(`${method} failed at ${name}`));
    });
    child.send({ requestId, method, args } satisfies Request);
  });
}
