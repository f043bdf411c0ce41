/** The clients without Clew: they call the server on loopback, and write a history. Arguments: clients, seconds. */

import { spawn } from 'node:child_process';
import { appendFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { registerClient, serverCommand } from './client.ts';

const [clients = 0, seconds = 0] = process.argv.slice(2).map(Number);
const host = '127.0.0.1';
const operationsPerKey = 100;
const bufferCharacters = 64 * 1024;

const [program, ...args] = serverCommand(host);
const server = spawn(program, args, { stdio: ['ignore', 'pipe', 'inherit'] });
for await (const line of createInterface({ input: server.stdout })) if (line.includes('Ready to accept')) break;

const endMs = performance.now() + 1000 * seconds;
let buffer = '';
let count = 0;

function record(type: string, process: number, f: string, key: string, value: unknown): void {
  buffer += `${JSON.stringify({ type, process, f, key, value, time: performance.now() })}\n`;
  if (buffer.length < bufferCharacters) return;
  appendFileSync('history.jsonl', buffer);
  buffer = '';
}

async function runClient(process: number): Promise<void> {
  const { read, write, close } = registerClient(host);
  while (performance.now() < endMs) {
    const value = count++;
    const key = `k${Math.floor(value / operationsPerKey)}`;
    const f = value % 2 === 0 ? 'write' : 'read';
    record('invoke', process, f, key, value);
    record('ok', process, f, key, await (f === 'read' ? read(key) : write(key, value)));
  }
  close();
}

await Promise.all([...Array(clients).keys()].map(runClient)).finally(() => server.kill());
