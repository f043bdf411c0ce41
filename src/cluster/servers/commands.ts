/** Lets faults run commands on the machines of servers, and begin the actions of the definition's `faultCommands`. */

import { faultActionsOf, Violation, type FaultAction } from '../../definitions/fault-commands.ts';
import type { NodeId } from '../../definitions/protocol.ts';
import type { ServerSystem } from '../../definitions/server.ts';
import { messageOf, unknownName, UsageError } from '../../core/errors.ts';
import { CommandFailed, type FaultControl, type NodePlace, type RunningAction } from '../faults.ts';
import type { Platform, ServerMachine, ServerMachines } from '../machines/platform.ts';
import type { Site } from '../machines/software.ts';
import type { Driver, RequestResult } from './calls.ts';
import type { Parts } from './parts.ts';

const timeoutMs = 30_000;
const pollMs = 50;

interface CommandOptions {
  readonly system: ServerSystem;
  readonly platform: Pick<Platform, 'kind' | 'faults'>;
  readonly site: () => Site<ServerMachines>;
  readonly driver: () => Driver;
  readonly parts: Parts;
}

export function commandFaults(options: CommandOptions): Pick<FaultControl, 'place' | 'run' | 'beginAction'> {
  const named = { beginAction: (node: NodeId, name: string) => beginAction(options, node, name) };
  // A simulated run is replayed from its recorded faults, which never contain a command line.
  if (options.platform.kind === 'sim') return named;
  return {
    ...named,
    place: (node) => placeOf(machineOf(options, node)),
    run: (node, command) => runCommand(options, node, command),
  };
}

const placeOf = ({ name, host, directory }: ServerMachine): NodePlace => ({ name, host, directory });

function machineOf({ site }: CommandOptions, node: NodeId): ServerMachine {
  const { all } = site().machines;
  const machine = all.find(({ name }) => name === node);
  if (machine !== undefined) return machine;
  throw new UsageError(`no node "${node}" in this cluster (there are ${all.map(({ name }) => name).join(', ')})`);
}

async function runCommand(options: CommandOptions, node: NodeId, command: readonly string[]): Promise<string> {
  const machine = machineOf(options, node);
  if (!Array.isArray(command) || command.length === 0)
    throw new UsageError(`a command is a list of words, such as ['ls', '-l'], not ${JSON.stringify(command)}`);
  const timeout = Promise.withResolvers<never>();
  const cancel = options.site().clock.after(timeoutMs, () => {
    timeout.reject(new CommandFailed(`${command.join(' ')} did not end within ${timeoutMs / 1000} s`));
  });
  try {
    return await Promise.race([options.parts.execute(machine, { command }), timeout.promise]);
  } catch (thrown) {
    if (thrown instanceof UsageError) throw thrown;
    const output = thrown instanceof CommandFailed ? thrown.output : '';
    const last = output.trim().split('\n').at(-1);
    throw new CommandFailed(`${messageOf(thrown)}${last ? `: ${last}` : ''}`, output);
  } finally {
    cancel();
  }
}

async function sendRequest({ driver }: CommandOptions, node: NodeId, name: string): Promise<string> {
  const result = (await driver()
    .call({ what: 'request', node, name }, timeoutMs)
    .catch((thrown: unknown) => {
      throw new CommandFailed(messageOf(thrown));
    })) as RequestResult;
  if ('bug' in result) throw new UsageError(`"request" of the fault ${name} ${result.bug}`);
  if ('violation' in result) throw new Violation(result.violation);
  return result.text;
}

/** Rejects with a Violation if the action's `check` finds one in its output. */
async function checked(running: Promise<string>, check: NonNullable<FaultAction['check']>): Promise<string> {
  const output = await running.catch((thrown: unknown) => {
    // A tool that verifies data usually fails if it finds something.
    if (thrown instanceof CommandFailed && thrown.output !== '') return thrown.output;
    throw thrown;
  });
  const problem = check(output);
  if (typeof problem === 'string') throw new Violation(problem);
  return running;
}

function beginAction(options: CommandOptions, node: NodeId, name: string): RunningAction {
  const { system, site, platform } = options;
  const actions = faultActionsOf(system);
  if (!Object.hasOwn(actions, name)) throw unknownName('entry of "faultCommands"', name, Object.keys(actions));
  const action = actions[name] as FaultAction;
  const lineOf = (which: 'start' | 'stop'): readonly string[] | null => {
    if (action[which] === undefined) return null;
    const line: unknown = action[which]({
      ...placeOf(machineOf(options, node)),
      nodes: site().machines.all.map(placeOf),
    });
    if (Array.isArray(line) && line.length > 0 && line.every((word) => typeof word === 'string')) return line;
    throw new UsageError(`"${which}" of the fault ${name} has to return a command line, as a list of strings`);
  };
  const startLine = lineOf('start');
  const stopLine = lineOf('stop');
  // The host knows how to end the fault before it begins, in case Clew dies in between.
  const registered = Promise.resolve(stopLine === null ? undefined : platform.faults?.atEnd?.(node, stopLine));
  const running = registered.then(() =>
    startLine === null ? sendRequest(options, node, name) : runCommand(options, node, startLine),
  );
  const started = action.check === undefined ? running : checked(running, action.check);
  const ended = started.catch(() => undefined);
  let isStopped = false;
  return {
    started,
    async stop() {
      if (stopLine === null || isStopped) return;
      await ended;
      // A simulated command would be paused with the node, and lost in a kill during that pause.
      while (platform.kind === 'sim' && site().look(node).status === 'paused') await site().clock.sleep(pollMs);
      await runCommand(options, node, stopLine);
      isStopped = true;
      const unregister = await registered;
      await unregister?.();
    },
  };
}
