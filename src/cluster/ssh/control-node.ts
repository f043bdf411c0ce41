/** Runs commands on the control node under an agent, so that they are undone if Clew dies. */

import type { RunError } from '../../core/errors.ts';
import { executeOn } from './commands.ts';
import { startSession, type Session } from './session.ts';

export class ControlNodeCommands {
  readonly #cwd: string;
  readonly #onLost: (error: RunError) => void;
  #session: Promise<Session> | null = null;

  constructor(cwd: string, onLost: (error: RunError) => void) {
    this.#cwd = cwd;
    this.#onLost = onLost;
  }

  async execute(command: readonly string[], onLine: (text: string) => unknown): Promise<string> {
    return executeOn(await this.start(), { command, cwd: this.#cwd, env: {} }, onLine);
  }

  async atEnd(command: readonly string[]): Promise<() => Promise<void>> {
    return (await this.start()).atEnd(command, this.#cwd);
  }

  async stop(): Promise<void> {
    await (await this.#session?.catch(() => null))?.end();
  }

  /** The first command starts the agent too. */
  start(): Promise<Session> {
    this.#session ??= startSession({
      name: 'this machine',
      shell: ['sh'],
      node: process.execPath,
      onLost: this.#onLost,
    });
    return this.#session;
  }
}
