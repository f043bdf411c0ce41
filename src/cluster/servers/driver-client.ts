/**
 * The control node's client for the driver (`driver.ts`): calls the user's functions in the client process, each with a
 * timeout.
 */

import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { messageOf, RunError } from '../../core/errors.ts';
import { modulePath } from '../../core/package.ts';
import type { ClientsPlace, ServerMachines } from '../machines/platform.ts';
import { nothingPrinted, withLine } from '../../core/printed.ts';
import type { Call, Driver, Orders } from './calls.ts';
import { DriverChannel } from './driver-channel.ts';
import type { DriverConfig, Order } from './driver.ts';
import { quoted } from '../../core/crash-output.ts';
import { realClock } from '../clock.ts';
import { startTimeout } from '../timeouts.ts';

const connectEveryMs = 20;

/**
 * Starts the driver, and resolves when it responds. Rejects with a RunError that quotes its output if it times out or
 * exits.
 */
export const startDriver =
  ({ home, detours = null, runClients }: ClientsPlace): ServerMachines['startClients'] =>
  async (config, { line, ...orders }, withinMs) => {
    const socketPath = join(home, 'driver');
    let printed = nothingPrinted;
    let hasEnded = false;
    await runClients(driverProgram({ ...config, socketPath, detours }), {
      line(text) {
        printed = withLine(printed, text);
        line(text);
      },
      exit() {
        hasEnded = true;
      },
    });
    return connectDriver(orders, socketPath, withinMs, () => hasEnded).catch((thrown: unknown) => {
      throw new RunError(`${messageOf(thrown)}; ${quoted(printed)}`);
    });
  };

/** Not bundled: it loads the user's module and its packages from where they are. */
function driverProgram(config: DriverConfig): readonly string[] {
  const script = `import { runDriver } from ${JSON.stringify(modulePath(import.meta.url, './driver'))};\nawait runDriver(${JSON.stringify(config)});`;
  return [process.execPath, '--input-type=module', '--eval', script];
}

async function connectDriver(
  orders: Orders,
  socketPath: string,
  timeoutMs: number,
  hasEnded: () => boolean,
): Promise<Driver> {
  const socket = await untilConnected(socketPath, startTimeout(realClock, timeoutMs), hasEnded);
  return new DriverChannel<Call, Order>(socket, 'the client process', (order) =>
    order.what === 'run' ? orders.run(order.node, order.command, order.isQuiet) : orders.operate(order.step),
  );
}

async function untilConnected(socketPath: string, hasExpired: () => boolean, hasEnded: () => boolean): Promise<Socket> {
  for (;;) {
    const socket = connect(socketPath);
    const isConnected = once(socket, 'connect').then(
      () => true,
      () => false,
    );
    if (await isConnected) return socket;
    if (hasEnded()) throw new RunError('the client process has exited');
    if (hasExpired()) throw new RunError('the client process did not start in time');
    await new Promise((resolve) => setTimeout(resolve, connectEveryMs));
  }
}
