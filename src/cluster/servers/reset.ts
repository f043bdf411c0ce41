/** Takes a running service back to the state after its start, so that each trial begins alike. */

import { isModelFree } from '../../definitions/operations/promises.ts';
import { secretsOf } from '../../definitions/operations/secrets.ts';
import type { Json } from '../../definitions/protocol.ts';
import { comparableNeeds, type Tables } from '../../definitions/server.ts';
import { messageOf, RunError } from '../../core/errors.ts';
import type { Driver } from './calls.ts';
import { dataChanges } from './data-changes.ts';
import { startServers, type StartOptions } from './start.ts';

/** Many services create tables and first rows after they begin to listen. */
const settleMs = 2000;
/** A server may still be recovering from a fault. */
const retries = { count: 20, pauseMs: 500, timeoutMs: 30_000 };

const savedNeeds = ({ system: { needs = {} } }: StartOptions): readonly string[] =>
  Object.entries(needs).flatMap(([name, one]) => (typeof one !== 'function' && one.snapshot !== undefined ? name : []));

async function onSavedNeeds(options: StartOptions, what: 'snapshot' | 'restore', attempts: number): Promise<void> {
  const { site } = options;
  const driver = await options.driver;
  for (const node of savedNeeds(options)) {
    for (let left = attempts - 1; ; left--) {
      try {
        await driver.call({ what, node }, retries.timeoutMs);
        break;
      } catch (thrown) {
        const verb = what === 'snapshot' ? 'saved' : 'restored';
        if (left === 0 || site.isOver())
          throw new RunError(`the data of ${node} could not be ${verb}: ${messageOf(thrown)}`);
        await site.clock.sleep(retries.pauseMs);
      }
    }
  }
}

async function restart(options: StartOptions): Promise<void> {
  const { site, parts, starts, system } = options;
  const kept = savedNeeds(options);
  const all = site.machines.all.filter(
    ({ name }) => !kept.includes(name) && typeof system.needs?.[name] !== 'function',
  );
  for (const machine of all) {
    await site.kill(machine.name);
    starts.forget(machine.name);
    await machine.empty?.();
  }
  await onSavedNeeds(options, 'restore', 2).catch(async () => {
    // A database does not notice that a client has lost power, and keeps the locks of its session for hours.
    for (const name of kept) {
      await site.kill(name);
      await site.launch(name);
    }
    await onSavedNeeds(options, 'restore', retries.count);
  });
  // Preparation may be needed for a node's own files, but may fail on a database that already has its tables.
  const tolerating = <Result>(work: Promise<Result>, otherwise: Result): Promise<Result> =>
    kept.length === 0 ? work : work.catch(() => otherwise);
  const real = await options.driver;
  const driver: Driver = {
    ...real,
    call: (call, ms) => (call.what === 'setup' ? tolerating(real.call(call, ms), null) : real.call(call, ms)),
  };
  await startServers({
    ...options,
    site: { ...site, machines: { ...site.machines, all } },
    driver: Promise.resolve(driver),
    parts: { ...parts, executeAll: (...given) => tolerating(parts.executeAll(...given), undefined) },
  });
  await Promise.all(all.map((machine) => machine.sync()));
  await site.clock.sleep(settleMs);
  await onSavedNeeds(options, 'restore', retries.count);
}

/** Each table's name begins with that of its server. */
async function readTables({ system, driver, connectsWithinMs }: StartOptions): Promise<Tables> {
  const all: Record<string, Tables[string]> = {};
  for (const node of comparableNeeds(system)) {
    const tables = (await (await driver).call({ what: 'tables', node }, connectsWithinMs)) as Tables;
    for (const [name, rows] of Object.entries(tables)) all[`${node}.${name}`] = rows;
  }
  return all;
}

export function resetter() {
  let firstTables: Tables = {};
  let started: StartOptions | null = null;
  return {
    /** Called when the service has started. Does nothing for a service with a model. */
    save: async (options: StartOptions): Promise<void> => {
      if (!isModelFree(options.system.promises)) return;
      await options.site.clock.sleep(settleMs);
      await onSavedNeeds(options, 'snapshot', 1);
      firstTables = await readTables(options).catch((thrown: unknown) => {
        throw new RunError(`the tables of a needed server could not be read: ${messageOf(thrown)}`);
      });
      started = options;
    },
    dataChanges: async (): Promise<Json> => {
      if (started === null) throw new RunError('only a running service without a model has data to compare');
      return secretsOf(started.system.promises).hide(dataChanges(firstTables, await readTables(started)));
    },
    advanceCounters: async (count: number): Promise<void> => {
      if (started === null) throw new RunError('only a running service without a model has counters to advance');
      const { system, driver } = started;
      for (const node of comparableNeeds(system))
        await (await driver).call({ what: 'advance-counters', node, count }, retries.timeoutMs);
    },
    reset: async (how: 'restore' | 'restart'): Promise<void> => {
      if (started === null) throw new RunError('only a running service without a model can be reset');
      await (how === 'restore' ? onSavedNeeds(started, 'restore', 2) : restart(started));
    },
  };
}
