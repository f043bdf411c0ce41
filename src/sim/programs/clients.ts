/** Runs the user's clients in their own simulated process, on a machine that partitions never affect. */

import { AsyncLocalStorage } from 'node:async_hooks';
import { withoutValueOffset } from '../../core/value-offset.ts';
import type { Json } from '../../definitions/protocol.ts';
import type { ServerSystem } from '../../definitions/server.ts';
import type { ClientParts } from '../../definitions/workload-client.ts';
import { messageOf, RunError, withoutStack } from '../../core/errors.ts';
import { modulePath } from '../../core/package.ts';
import {
  CallFailed,
  type answering,
  type Call,
  type ClientsConfig,
  type ControlSide,
  type Driver,
} from '../../cluster/servers/calls.ts';
import { nothingPrinted, withLine } from '../../core/printed.ts';
import type { Cause } from '../os/causes.ts';
import { compileText, type Program } from '../nodejs/compile.ts';
import { contextFor } from '../os/process.ts';
import { startProgram } from '../nodejs/start.ts';
import type { Host, World } from '../os/world.ts';
import { starterKey } from '../../cluster/servers/client-program.ts';
import { simulatedStarter } from './client-program.ts';
import { quoted } from '../../core/crash-output.ts';

/** The name of the calling client. */
const currentClient = new AsyncLocalStorage<string>();

type Answering = typeof answering;
type FailureOf = (thrown: unknown) => CallFailed;

const provided = 'clew:clients';
const calls = modulePath(import.meta.url, '../../cluster/servers/calls');

/** Compiles the user's modules and the call dispatcher into one program. */
export const compileClients = (module: string, workloadModule?: string): Promise<Program> =>
  compileText(
    `import ready from ${JSON.stringify(provided)};\n` +
      `import { system } from ${JSON.stringify(module)};\n` +
      `import { answering, failureOf } from ${JSON.stringify(calls)};\n` +
      (workloadModule === undefined
        ? 'ready(system, answering, failureOf);'
        : `import { workload } from ${JSON.stringify(workloadModule)};\nready(system, answering, failureOf, workload);`),
    module,
  );

/** These describe the real Node.js, network and time zone, which the simulated ones must not inherit. */
const ofRealMachine = /^(?:NODE_(?!ENV$).*|(?:https?|all|no|grpc)_proxy|npm_config_.*|TZ|TMPDIR)$/i;

/** The clients load the definition again, and it has to find the variables that it found in Clew's own process. */
const clientEnvironment = (): Record<string, string> =>
  Object.fromEntries(
    Object.entries(process.env).flatMap(([name, value = '']) => (ofRealMachine.test(name) ? [] : [[name, value]])),
  );

export function startClients(
  world: World,
  host: Host,
  program: Program,
  config: ClientsConfig,
  control: ControlSide,
): Promise<Driver> {
  const { clock } = world.time;
  return new Promise((resolve, reject) => {
    const command = { argv: ['/usr/bin/node'], env: clientEnvironment(), directory: '/' };
    const ready = (system: ServerSystem, answers: Answering, failureOf: FailureOf, workload?: ClientParts): void => {
      Object.assign(process.self, { [starterKey]: simulatedStarter(process, config.module) });
      const atControl = <Result>(order: () => Promise<Result>): Promise<Result> =>
        new Promise((done, failed) => {
          const back = (action: () => void): void => void process.after(0, 'program ended', action);
          outside(() => {
            order().then(
              (result) => back(() => done(result)),
              (thrown: unknown) => back(() => failed(new Error(messageOf(thrown)))),
            );
          });
        });
      const answer = answers(
        system,
        { ...config, workload },
        {
          run: (...order) => atControl(() => control.run(...order)),
          operate: (step) => atControl(() => control.operate(step)),
        },
      );
      // An uncaught error in one client's library must not kill the clients of the other nodes.
      process.self.on('uncaughtException', (thrown) => {
        process.say(`an error that no client has caught: ${failureOf(thrown).message}`);
      });
      process.ref();
      process.user = () => currentClient.getStore() ?? '';
      const context = contextFor(process, 'call');
      /** How often each distinct call was made. */
      const callCounts = new Map<string, number>();
      /**
       * An operation's PRNG stream depends only on its client, its content and its repeat count, and not on other
       * operations. A seed has the same delays with and without `recognizableValues`, so the two runs can be compared.
       */
      const causeOf = (call: Call): Cause => {
        const what = JSON.stringify(call, withoutValueOffset);
        const before = callCounts.get(what) ?? 0;
        callCounts.set(what, before + 1);
        return world.causes.of('call', what, before);
      };
      /** Runs `action` on the control side, as a separate event. */
      const outside = (action: () => void): void => void world.time.control(0, action);
      const invoke = (call: Call, timeoutMs: number): Promise<Json> =>
        new Promise((answered, failed) => {
          const trail = call.what === 'invoke' ? world.holds.begin(call.client) : undefined;
          const endTrail = (): void => {
            if (trail !== undefined) trail.answeredUs = Math.min(trail.answeredUs, world.time.nowUs());
          };
          const cancel = clock.after(timeoutMs, () => {
            endTrail();
            failed(withoutStack(() => new CallFailed(`no answer within ${Math.round(timeoutMs)} ms`, false)));
          });
          const settle = (action: () => void): void => {
            endTrail();
            outside(() => {
              cancel();
              action();
            });
          };
          const begin = (): void => {
            const answering = currentClient.run('client' in call ? call.client : '', () => answer(call));
            answering.then(
              (value) => {
                const plain = JSON.parse(JSON.stringify(value ?? null)) as Json;
                settle(() => answered(plain));
              },
              (thrown: unknown) => {
                const { message, isRefused } = failureOf(thrown);
                process.checkFor(message);
                settle(() => failed(withoutStack(() => new CallFailed(message, isRefused))));
              },
            );
          };
          world.causes.during(
            { ...causeOf(call), trail },
            () => void process.after(0, `call ${call.what}`, begin, 0, context),
          );
        });
      outside(() => resolve({ call: invoke, close: () => undefined }));
    };
    let printed = nothingPrinted;
    const process = startProgram(
      world,
      host,
      { program, command, provided: { [provided]: ready } },
      {
        line(text) {
          printed = withLine(printed, text);
          control.line(text);
        },
        exit: (how) => reject(new RunError(`the client process exited with ${how}: ${quoted(printed)}`)),
      },
    );
  });
}
