/** Replays a run for `clew debug`: checks the options, does what they ask for at the moment, and compares the hashes. */

import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { count } from '../../../reports/format/values.ts';
import { renderStacks } from '../../../reports/stacks/text.ts';
import { exitCodes, messageOf, unknownName, UsageError } from '../../core/errors.ts';
import type { NodeStacks } from '../../core/stacks.ts';
import { arrayOf } from '../../history/compact-history.ts';
import type { History } from '../../history/operation.ts';
import { formatOperation } from '../../history/writer.ts';
import type { Outcome } from '../../runner/execute/outcome.ts';
import { systemUnderTestOf } from '../../runner/resolve/extensions.ts';
import { classOf } from '../../store/failures.ts';
import { openRun, toItsEnd } from '../../runner/replay/replay.ts';
import { outcomeOf, recordedOf, type Recorded } from '../../runner/replay/replay-outcome.ts';
import {
  formatMoment,
  replayWithStop,
  type Moment,
  type ReplayStop,
  type StoppedRun,
} from '../../runner/replay/stopped-replay.ts';
import { exportDisk, loadLinuxDebugger, Process, type ServiceCluster } from '../../sim/programs/index.ts';
import { makeDirectories } from '../../store/layout.ts';
import { machinesOf } from '../../store/plan.ts';
import { readRun } from '../../store/read.ts';
import { joinLines, say, stdout } from '../terminal.ts';
import type { Attachment } from './attachment.ts';
import { attachInspector } from './inspector.ts';
import { attachNative } from './native.ts';
import type { DebugOptions } from './options.ts';

type Replay = (stop: ReplayStop) => Promise<Outcome>;

const hasDebuggerOptions = (options: DebugOptions): boolean =>
  [options.debugger, options.port, options.process, options.symbols, options.args[0]].some((one) => one !== undefined);

const wantsDebugger = (options: DebugOptions): boolean =>
  hasDebuggerOptions(options) || (options.stacks !== true && options.disk === undefined);

async function makeEmptyFolder(folder: string): Promise<void> {
  await makeDirectories(folder).catch((thrown: unknown) => {
    throw new UsageError(`--disk ${folder}: ${messageOf(thrown)}`);
  });
  if (readdirSync(folder).length > 0) throw new UsageError(`--disk ${folder}: the folder is not empty`);
}

/** Returns the exit code. */
export async function debugRun(options: DebugOptions, signal: AbortSignal): Promise<number> {
  const opened = await openRun(options.run, options, signal);
  const plan = toItsEnd(opened.plan);
  const underTest = await systemUnderTestOf(plan);
  const recorded = recordedOf(
    opened.directory === null ? null : await readRun(opened.directory, { keepTrace: () => false }),
    plan,
  );
  signal.throwIfAborted();
  const { cluster = 'sim' } = plan;
  if (cluster !== 'sim')
    throw new UsageError(
      `${options.run} ran on a real cluster (${cluster}): only simulated runs repeat exactly, and can be debugged`,
    );
  const nodes = machinesOf(plan);
  const { node, at, disk } = options;
  if (node !== undefined && !nodes.includes(node)) throw unknownName('node', node, nodes);
  if (wantsDebugger(options) && node === undefined && at.kind !== 'operation' && plan.nodes.length > 1)
    throw new UsageError(`name the node to debug with --node (${nodes.join(', ')})`);
  if (options.stacks === true && underTest.system.systemKind === 'protocol')
    throw new UsageError(`--stacks: ${underTest.system.name} is a protocol, which has no stack between two events`);
  if (disk !== undefined) await makeEmptyFolder(disk);

  for (const note of opened.notes) say(note);

  const replay: Replay = (stop) => replayWithStop(plan, underTest, stop, signal);
  const visit = new Visit(options, arrayOf(recorded.history ?? []), plan.nodes);
  const outcome = await replay({ moment: at, visit: (run) => visit.begin(run) }).finally(() => visit.attachment?.end());
  if (visit.pendingStacks.length > 0) await printStacksOfJvms(replay, at, visit.pendingStacks);
  const { isSame, lines } = await compareHashes(replay, outcome, recorded);
  stdout.write(`${joinLines(lines)}\n`);
  return isSame ? exitCodes.valid : exitCodes.unknown;
}

/** Unless the hash is the recorded one, a replay without a stop shows whether the stop has changed the run. */
async function compareHashes(replay: Replay, { hash, history, failures, unknown }: Outcome, recorded: Recorded) {
  const valid = failures.length === 0 && (unknown === null || 'unknown');
  const compared = outcomeOf(recorded, { hash, valid, history, failures: failures.map(classOf) });
  const lines = compared === null ? [] : [compared.sentence];
  if (compared?.kind === 'exact') return { isSame: true, lines };
  const plain = await replay({ moment: { kind: 'end' }, visit: () => undefined });
  const last =
    hash === plain.hash
      ? `stopping has changed nothing: a replay without a stop also has the hash ${hash}`
      : `stopping has changed the run, or it does not repeat: hash ${hash}, but ${plain.hash} without a stop`;
  return { isSame: hash === plain.hash && recorded.hash === null, lines: [...lines, last] };
}

const isChosen = (node: string | undefined, name: string): boolean => node === undefined || node === name;

function printStacks(all: readonly NodeStacks[]): void {
  for (const { node, processes } of all) if (processes.length === 0) say(`${node} is down`);
  stdout.write(renderStacks(all));
}

/** A JVM has to run to print its threads. That changes the run, so it gets a replay of its own, which ends there. */
async function printStacksOfJvms(replay: Replay, moment: Moment, nodes: readonly string[]): Promise<void> {
  const done = new Error('the stacks are printed');
  const visit = async ({ cluster }: StoppedRun): Promise<void> => {
    const all = (await cluster.stacks?.(true)) ?? [];
    printStacks(all.filter(({ node }) => nodes.includes(node)));
    throw done;
  };
  await replay({ moment, visit }).catch((thrown: unknown) => {
    if (thrown !== done) throw thrown;
  });
}

/** What happens at the moment. */
class Visit {
  attachment: Attachment | null = null;
  /** The nodes whose stacks need another replay. */
  pendingStacks: readonly string[] = [];
  readonly #options: DebugOptions;
  /** Empty unless the replay should repeat it. */
  readonly #storedHistory: History;
  readonly #nodes: readonly string[];

  constructor(options: DebugOptions, storedHistory: History, nodes: readonly string[]) {
    this.#options = options;
    this.#storedHistory = storedHistory;
    this.#nodes = nodes;
  }

  begin(run: StoppedRun): Promise<void> {
    this.#announce(run);
    if (run.cluster.runsServers !== true) {
      this.#visitProtocol(run);
      return Promise.resolve();
    }
    const cluster = run.cluster as ServiceCluster;
    const visited = this.#visitPrograms(run, cluster);
    // No event runs until then.
    return new Promise((resolve) => cluster.simulation.world.whenDone(visited, () => resolve(visited)));
  }

  #announce({ history, nowMs }: StoppedRun): void {
    const { at } = this.#options;
    const operation = at.kind === 'operation' ? history[at.index] : undefined;
    say(
      `stopped at ${formatMoment(nowMs())}${operation === undefined ? '' : `, at ${formatOperation(operation).trim()}`}`,
    );
    const stored = this.#storedHistory;
    const other = history.find(
      (one, i) => i < stored.length && (one.time !== stored[i]?.time || one.type !== stored[i].type),
    );
    if (other !== undefined) say(`warning: this replay differs from the stored run since operation ${other.index}`);
  }
  /** The node for the debugger. */
  #nodeOf({ history }: StoppedRun): string {
    const { node, at } = this.#options;
    const [only] = this.#nodes.length === 1 ? this.#nodes : [];
    const chosen = node ?? (at.kind === 'operation' ? history[at.index]?.node : undefined) ?? only;
    if (chosen === undefined) throw new UsageError('this operation has no node: name one with --node');
    return chosen;
  }
  #requireUp({ nowMs }: StoppedRun, node: string, isUp: boolean): void {
    if (isUp) return;
    throw new UsageError(
      `${node} is down at ${formatMoment(nowMs())}: name a moment at which it runs; breakpoints last through its restarts`,
    );
  }
  #attachInspector(run: StoppedRun, node: string): void {
    const name = this.#options.debugger ?? 'inspector';
    if (name !== 'inspector') throw new UsageError(`${node} runs JavaScript, which needs the inspector, not ${name}`);
    this.attachment = attachInspector(run, node, this.#options);
  }

  #visitProtocol(run: StoppedRun): void {
    const { nodes, state } = run.cluster;
    const { disk } = this.#options;
    if (disk !== undefined) {
      for (const node of nodes.filter((name) => isChosen(this.#options.node, name))) {
        const { values = [], logs = [] } = state?.disk(node) ?? {};
        const image = { values: Object.fromEntries(values), logs: Object.fromEntries(logs) };
        writeFileSync(join(disk, `${node}.json`), `${JSON.stringify(image, null, 2)}\n`);
        say(`${node}: its durable state is in ${join(disk, `${node}.json`)}`);
      }
    }
    if (!wantsDebugger(this.#options)) return;
    const node = this.#nodeOf(run);
    this.#requireUp(run, node, state?.node(node) !== null);
    this.#attachInspector(run, node);
  }

  async #visitPrograms(run: StoppedRun, cluster: ServiceCluster): Promise<void> {
    const options = this.#options;
    const { machines, hostOf } = cluster.simulation;
    const { kernelOf, readFile } = await loadLinuxDebugger();
    if (options.disk !== undefined) {
      for (const host of machines.filter(({ name }) => isChosen(options.node, name))) {
        const folder = join(options.disk, host.name);
        const files = exportDisk(host.disk, folder, (file) => readFile(host, file));
        const own = host.container === undefined ? `; its own folder is ${join(folder, 'nodes', host.name)}` : '';
        say(`${host.name}: ${count(files, 'file')} in ${folder}${own}`);
      }
    }
    if (options.stacks === true) await this.#showStacks(cluster, options.node);
    if (!wantsDebugger(options)) return;
    const node = this.#nodeOf(run);
    const host = hostOf(node);
    this.#requireUp(run, node, host.running());
    const kernel = kernelOf(host);
    const hasNodejs = [...host.processes].some((one) => one instanceof Process && one.isNodejs);
    // A Node.js server may have a native command beside it.
    if (hasNodejs && (kernel === null || (options.debugger ?? 'inspector') === 'inspector')) {
      this.#attachInspector(run, node);
      return;
    }
    this.attachment = kernel === null ? null : await attachNative(run, kernel, options);
    if (this.attachment !== null) return;

    const problem =
      kernel === null
        ? `${node} runs as WebAssembly, which has no debugger here (an executable from "go build" has one)`
        : `${node} runs a JVM, which has no debugger here (--debugger gdb shows its native code)`;
    if (hasDebuggerOptions(options)) throw new UsageError(`${problem}: use --stacks or --disk`);
    say(`${problem}, so these are its stacks`);
    await this.#showStacks(cluster, node);
  }
  async #showStacks(cluster: ServiceCluster, node: string | undefined): Promise<void> {
    const all = ((await cluster.stacks?.(false)) ?? []).filter((one) => isChosen(node, one.node));
    if (all.some(({ processes }) => processes.some(({ needsRun }) => needsRun === true)))
      this.pendingStacks = all.map((one) => one.node);
    else printStacks(all);
  }
}
