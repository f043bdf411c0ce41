/** Runs one scenario from start to end. */

import { isModelFree } from '../../definitions/operations/promises.ts';
import type { NodeEvent } from '../../cluster/cluster.ts';
import type { History } from '../../history/operation.ts';
import { acceptedFailures, type Accepted } from './accepted.ts';
import type { MakeParticipants } from './participants.ts';
import { protocolParticipants } from './protocol-participants.ts';
import { scenarioClients } from './scenario-clients.ts';
import {
  promisesOf,
  runsServices,
  scenarioSettings,
  type AnyScenarioOptions,
  type ScenarioSettings,
} from './scenario-options.ts';
import { script, type Scenario } from './script.ts';
import { scenarioContext as newContext, type ScenarioContext } from './context.ts';
import { settingsWatcher, unreadSettings } from '../../core/inputs/setting-reads.ts';
import { warnOnce } from '../../core/inputs/warnings.ts';
import { UsageError } from '../../core/errors.ts';
import { declaredSettings } from '../../runner/resolve/extensions.ts';
import { normalize } from '../../definitions/definition.ts';
import { watchSettingsOf } from '../../definitions/server.ts';

/** The result of a scenario that passed. */
export interface Played {
  /** One line per event, in fixed columns; the same on every machine. */
  readonly transcript: string;
  /** For a service with PostgreSQL: the transactions that overlapped, side by side. Empty if there were none. */
  readonly transactions: string;
  readonly history: History;
  /** The hash of all events in the simulator. */
  readonly hash: string;
  /** With `accept`: the accepted failures that occurred, and the entries that matched none. */
  readonly accepted?: Accepted;
  /** For a service without a model: why its overlapping calls could not be compared with sequential runs. */
  readonly notCompared?: string;
}

export async function play(given: AnyScenarioOptions, body: (t: Scenario) => Promise<void>): Promise<Played> {
  const options = runsServices(given)
    ? given
    : { ...given, system: given.system.under?.(given.settings ?? {}) ?? given.system };
  if (runsServices(options)) watchSettingsOf(options.system, settingsWatcher(options.system.name));
  const settings = scenarioSettings(options);
  const promises = promisesOf(options);
  const events: NodeEvent[] = [];
  const pictures = runsServices(options) ? await import('./transactions.ts') : null;
  const transactions = (): string => pictures?.transactionsIn(events) ?? '';
  const known = acceptedFailures(options);
  const context = newContext(
    options,
    settings,
    await participantsOf(options, settings),
    transactions,
    known.acceptsEvent,
  );
  const clients = scenarioClients(context, runsServices(options) ? options.system.promises : undefined);
  const { cluster } = context;
  if (pictures !== null) cluster.onEvent((event) => void events.push(event));
  const comparison =
    runsServices(options) && options.promises === undefined && isModelFree(options.system.promises)
      ? (await import('./sequential.ts')).sequentialComparison(options, context)
      : null;
  try {
    await cluster.drive(async () => {
      await cluster.start();
      context.checkFindings();
      await body(script(comparison?.context ?? context, clients));
      // Let the immediate effects of the last statement happen.
      await context.pass(0);
      checkEnd(context);
      for (const [index, { statement, problem }] of promises.entries()) {
        const found = problem(clients.history.toArray());
        if (found !== null && known.acceptsHistory(clients.history.toArray(), index)) continue;
        context.claim(statement, found === null ? null : clients.withNames(found));
      }
    });
  } finally {
    await cluster.stop();
  }
  checkSettingsRead(options);
  // The assertions of a script say what it checks.
  for (const { reason } of cluster.doubts?.() ?? []) warnOnce(reason);
  const notCompared = await comparison?.check(clients.history.toArray(), known.acceptsClasses);
  if (notCompared !== undefined)
    process.emitWarning(`a scenario of ${context.system} was not compared with sequential runs: ${notCompared}`);
  return {
    transcript: context.text(),
    transactions: transactions(),
    history: clients.history.toArray(),
    hash: cluster.hash(),
    ...(options.accept === undefined ? {} : { accepted: known.result() }),
    ...(notCompared === undefined ? {} : { notCompared }),
  };
}

async function participantsOf(options: AnyScenarioOptions, settings: ScenarioSettings): Promise<MakeParticipants> {
  if (!runsServices(options)) return protocolParticipants(options, settings);
  // Imported lazily: loading it takes longer than many protocol scenarios do.
  const { serviceParticipants } = await import('./service-participants.ts');
  return serviceParticipants(options, settings);
}

function checkEnd(context: ScenarioContext): void {
  const statement = context.assertions.end();
  if (statement !== undefined) {
    context.claim(
      statement,
      'the scenario came to its end without waiting for this statement: is there an `await` missing?',
    );
  }
}

function checkSettingsRead({ system, settings = {} }: AnyScenarioOptions): void {
  const unread = unreadSettings(system.name, settings, declaredSettings(normalize(system)));
  if (unread?.isMisspelt === true) throw new UsageError(unread.text);
  if (unread !== null) warnOnce(unread.text);
}
