/**
 * The device to which simulated programs write their assertions. It is not on the disk, so writing takes no time, and no
 * fault or restart loses a line.
 */

import { StringDecoder } from 'node:string_decoder';
import { isCompleteRecord } from '../../../cluster/assertion-files.ts';
import type { Process } from '../process.ts';
import type { Host } from '../world.ts';

export const assertionsDevice = '/dev/clew-assertions';

const listeners = new WeakMap<Host, (line: string) => void>();

export const listenToAssertions = (host: Host, listener: (line: string) => void): void =>
  void listeners.set(host, listener);

export function writeAssertions(process: Process, chunk: Uint8Array): void {
  // All processes of a Linux machine share this buffer, as they would share a file. The parser separates merged lines.
  const buffer = process.own('assertions', () => ({ decoder: new StringDecoder(), rest: '' }));
  const lines = (buffer.rest + buffer.decoder.write(chunk)).split('\n');
  buffer.rest = isCompleteRecord(lines.at(-1) ?? '') ? '' : (lines.pop() ?? '');
  for (const line of lines) process.outside(() => listeners.get(process.host)?.(line));
}
