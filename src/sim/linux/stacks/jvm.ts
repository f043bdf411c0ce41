/** Asks a JVM for its threads with SIGQUIT, and parses the dump that it prints. */

import { jvmFrame, withoutStacks, type ProcessStacks, type ThreadStack } from '../../../core/stacks.ts';
import { contextFor } from '../../os/process.ts';
import { SIG } from '../abi.ts';
import { LogPipe } from '../fs/devices.ts';
import type { Thread } from '../kernel.ts';
import { handlerOf, sendSignal, sentBy, SIG_IGN } from '../signals.ts';

const stdout = 1;
const pollUs = 20_000;
const timeoutS = 3;
/** The line that follows the last thread. A report of deadlocks may come after it. */
const lastLine = 'JNI global ref';
/** The generated class of a lambda. Exceptions hide its frames too, and its address differs between the nodes. */
const hiddenClass = /\/0x[\da-f]+\./;

export const isJvm = ({ memory }: Thread): boolean => memory.mappings.some(({ name }) => name.endsWith('/libjvm.so'));

/** The threads that run Java code, from a dump of HotSpot. */
export function parseJvmDump(dump: string): readonly ThreadStack[] {
  const [listing = '', ...deadlocks] = dump.split(/^Found one Java-level deadlock:$/m);
  const deadlocked = new Map(
    [...deadlocks.join('').matchAll(/^"(.*)":\n {2}waiting .*\n.*which is held by "(.*)"$/gm)].map(
      ([, waiter, holder]) => [waiter, holder],
    ),
  );
  const threads = listing.split(/^(?=")/m).flatMap((text) => {
    const [, name] = /^"(.*)" /.exec(text) ?? [];
    return name === undefined ? [] : [{ name, text }];
  });
  // A thread in `Object.wait` lists the monitor that it has released as locked.
  const holderOf = (lock: string): string | undefined =>
    threads.find(({ text }) => text.includes(`- locked <${lock}>`) && !text.includes(`- waiting on <${lock}>`))?.name;
  return threads.flatMap(({ name, text }): readonly ThreadStack[] => {
    const frames = [...text.matchAll(/^\tat (\S+)\((.*)\)$/gm)].flatMap(([, method = '', source = '']) =>
      hiddenClass.test(method) ? [] : [jvmFrame(method, source)],
    );
    if (frames.length === 0) return [];
    const [, lock] =
      /- waiting to lock <(\w+)>/.exec(text) ??
      /- parking to wait for +<(\w+)> \(a \S+Lock\$\w*Sync\)/.exec(text) ??
      [];
    if (lock === undefined) return [{ name, state: /Thread\.State: (.*)/.exec(text)?.[1] ?? 'unknown', frames }];
    const holder = deadlocked.get(name) ?? holderOf(lock);
    const wait = `waits for a lock${holder === undefined ? '' : ` that "${holder}" holds`}`;
    return [{ name, state: deadlocked.has(name) ? `deadlock: ${wait}` : wait, isBlocked: true, frames }];
  });
}

/** The simulation runs meanwhile. What the JVM prints in that time does not get to its log or its output file. */
export async function jvmStacks({ kernel, process }: Thread, program: string): Promise<ProcessStacks> {
  const { owner } = kernel;
  if (handlerOf(process, SIG.QUIT) <= SIG_IGN)
    return withoutStacks(program, 'the JVM does not handle SIGQUIT: it is still starting, or has the option -Xrs');
  const output = process.files.find(stdout);
  if (output === undefined) return withoutStacks(program, 'the JVM has closed its standard output');
  const lines: string[] = [];
  const descriptor = process.files.descriptor(stdout);
  descriptor.file = new LogPipe(kernel, (line) => lines.push(line)).retain();
  const signal = (): void => {
    sendSignal(process, sentBy(process, SIG.QUIT));
    kernel.wake();
  };
  owner.after(0, 'signal', signal, 0, contextFor(owner, 'linux'));
  const hasAllThreads = (): boolean => lines.some((line) => line.startsWith(lastLine));
  for (let waitedUs = 0; waitedUs < timeoutS * 1e6; waitedUs += pollUs) {
    const count = lines.length;
    await owner.world.time.sleep(pollUs);
    if (lines.length === count && hasAllThreads()) break;
  }
  if (process.files.find(stdout) === descriptor.file) descriptor.file = output;
  const problem = `the JVM did not ${lines.length === 0 ? 'print' : 'finish'} a thread dump within ${timeoutS} s`;
  return { program, unit: 'thread', threads: parseJvmDump(lines.join('\n')), ...(!hasAllThreads() && { problem }) };
}
