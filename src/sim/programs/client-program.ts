/** Runs a native client program on the clients' machine, and connects its standard streams to the client process. */

import { resolve } from 'node:path';
import { builtForm } from '../../cluster/go/build.ts';
import type { ProgramStarter } from '../../cluster/servers/client-program.ts';
import { messageOf } from '../../core/errors.ts';
import type { LinuxProgram } from '../linux/start.ts';
import { contextFor, type Process } from '../os/process.ts';
import { goExecutable } from './go.ts';
import { compiled, launchLinux } from './launch.ts';

const SIGKILL = 9;

/** Call the result in a turn of the client process. */
export const simulatedStarter =
  (process: Process, module: string): ProgramStarter =>
  (program, listener) => {
    const { world, host } = process;
    const context = contextFor(process, 'client program');
    const inTurn = (action: (text: string) => void) => (text: string) =>
      void process.after(0, 'client program', () => action(text), 0, context);
    let running: LinuxProgram | undefined;
    const start = async (): Promise<void> => {
      const [cwd = ''] = world.realFiles.find(`folder ${program.cwd ?? ''}`, () => [resolve(program.cwd ?? '')]);
      const placed = { ...program, cwd };
      const build = () => builtForm(placed, module, 'linux');
      const built = await compiled(world, goExecutable(world.realFiles, placed, { module, purpose: 'linux' }, build));
      const { begin, folder: directory = cwd } = await launchLinux({ world, host, paths: [] }, built);
      host.disk.show(directory);
      if (!host.disk.exists('/tmp')) host.disk.mkdir('/tmp', undefined, '/tmp');
      const parent = {
        line: inTurn(listener.stderr),
        exit: inTurn((status) => listener.end(`ended with ${status.replace(/^code/, 'exit code')}`)),
      };
      running = begin(directory, parent, { hasInput: true, output: inTurn(listener.stdout) });
    };
    world.time.control(
      0,
      () => void start().catch((thrown: unknown) => inTurn(listener.end)(`did not start (${messageOf(thrown)})`)),
    );
    // Nothing is written before the program's greeting.
    return Promise.resolve({ write: (text) => running?.write(text), kill: () => running?.signal(SIGKILL) });
  };
