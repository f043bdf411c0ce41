/** `CLEW_STRACE` names a file that gets a line for each system call, and one for its result. */

import { appendFileSync } from 'node:fs';
import realProcess from 'node:process';
import { attempt } from '../../core/errors.ts';
import type { Thread } from './kernel.ts';
import { syscallNumbered } from './syscalls.ts';

export interface Strace {
  call(thread: Thread, args: readonly number[]): void;
  result(thread: Thread, result: number): void;
}

const pathFirst = /^(?:open|creat|l?stat|statfs|access|execve|chdir|mkdir|rmdir|unlink|rename|readlink|truncate)$/;
const pathSecond = /^(?:open|newfstat|faccess|mkdir|unlink|rename|readlink)at2?$/;

function argumentsOf({ syscall, memory }: Thread, args: readonly number[]): string {
  const { name, isInt } = syscallNumbered(syscall);
  const pathIndex = [pathFirst, pathSecond].findIndex((names) => names.test(name));
  const textOf = (value: number, i: number): string => {
    const number = value > 0xffff ? `0x${value.toString(16)}` : String(value);
    return i === pathIndex ? attempt(() => JSON.stringify(memory.readString(value)), number) : number;
  };
  return args.slice(0, isInt.length).map(textOf).join(', ');
}

/** Null unless the user has asked for it. */
export function openStrace(): Strace | null {
  const file = realProcess.env['CLEW_STRACE'];
  if (file === undefined) return null;
  const write = ({ kernel, tid }: Thread, text: string): void =>
    appendFileSync(file, `${kernel.host.name} ${(kernel.nowNs / 1e9).toFixed(6)} ${tid} ${text}\n`);
  return {
    call: (thread, args) => write(thread, `${syscallNumbered(thread.syscall).name}(${argumentsOf(thread, args)})`),
    result: (thread, result) => write(thread, `  ${syscallNumbered(thread.syscall).name} = ${result}`),
  };
}
