/** Starts programs through a host's agent. */

import type { Program } from '../../definitions/server.ts';
import { RunError } from '../../core/errors.ts';
import { CommandFailed } from '../faults.ts';
import type { ProgramListener } from '../machines/platform.ts';
import type { SpawnOptions } from '../netns/agent.ts';
import { keptLines } from '../../core/printed.ts';
import type { Session } from './session.ts';

/** A program with its working directory and environment on the host. */
export type PlacedProgram = Required<Pick<Program, 'command' | 'cwd' | 'env'>>;

/** The host lacks a program. */
export class MissingProgram extends RunError {}

export async function spawnOn(
  session: Session,
  id: string,
  { command, cwd, env }: PlacedProgram,
  listener: ProgramListener,
  membership: Pick<SpawnOptions, 'group' | 'role'> = {},
): Promise<void> {
  try {
    await session.spawn(listener, id, command, { env, cwd, ...membership });
  } catch (thrown) {
    if ((thrown as NodeJS.ErrnoException).code !== 'ENOENT') throw thrown;
    if (await session.orders.exists(cwd))
      throw new MissingProgram(`${session.name} has no program "${command[0] ?? ''}"`);
    throw new RunError(`${session.name} has no folder ${cwd}, in which ${command[0] ?? ''} should start`);
  }
}

let executed = 0;

/** Runs a program to its end, and resolves to its output. A kill of `group` ends it. */
export async function executeOn(
  session: Session,
  program: PlacedProgram,
  onLine: (text: string) => void,
  group = 'commands',
): Promise<string> {
  const id = `command ${executed++}`;
  const ended = Promise.withResolvers<string>();
  const printed = keptLines(onLine);
  await spawnOn(session, id, program, { line: printed.line, exit: ended.resolve }, { group, role: 'command' });
  const how = await ended.promise;
  if (how !== 'code 0') throw new CommandFailed(`${program.command.join(' ')} ended with ${how}`, printed.text());
  return printed.text();
}
