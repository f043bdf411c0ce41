/** Chooses the next row of the table of faults, and waits for a moment at which its fault would count. */

import { key, random } from '../../src/core/random.ts';
import type { FaultPlan } from '../fault.ts';
import { drawRow, type FaultRow, type FaultTable } from '../selection/fault-rows.ts';
import type { ScenarioContext } from './context.ts';

/** A row that stays empty after this many faults gets no more, since its effect may be impossible to measure. */
const attemptsMax = 2;
/** A long test leaves the rest of its time to the scenarios. */
const drawsMax = 200;
/** How long a fault waits for calls to be served, and for a lease. */
const readyWithinMs = 4000;

export class RowChoice {
  /** Null if the plan does not fill it. */
  readonly #table: FaultTable | null;
  readonly #context: ScenarioContext;
  readonly #seed: number;
  readonly #attempts = new Map<string, number>();
  #draws = 0;

  constructor(table: FaultTable | null, context: ScenarioContext, seed: number) {
    this.#table = table;
    this.#context = context;
    this.#seed = seed;
  }

  /** In the order in which they are to be tried. */
  empty(): readonly FaultRow[] {
    return this.#candidates().flatMap(({ row, count }) => (count === 0 ? row : []));
  }

  /** An empty row of a role that has yet to meet this kind of fault alone. */
  ofUntestedRole(): FaultRow | undefined {
    const filled = (this.#table?.rows() ?? []).flatMap(({ row, count }) =>
      count > 0 && row.place !== 'all' ? row : [],
    );
    const isSame = (a: FaultRow, b: FaultRow): boolean => a.kind === b.kind && a.nodes.join() === b.nodes.join();
    return this.empty().find((row) => row.place !== 'all' && !filled.some((other) => isSame(row, other)));
  }

  /** Crashes come before the other kinds, since most of their bugs need a narrow window, and so many tries. */
  leastFilled(): FaultRow | undefined {
    if (this.#draws >= drawsMax) return undefined;
    const weighted = this.#candidates().map(({ row, count }) => ({ row, fill: count / (isCrash(row) ? 4 : 1) }));
    return weighted.sort((a, b) => a.fill - b.fill)[0]?.row;
  }

  /** Undefined if the moment does not come. */
  async drawWhenReady(row: FaultRow): Promise<FaultPlan | undefined> {
    const { wait, faults, groups } = this.#context;
    const attempt = this.#attemptsAt(row) + 1;
    this.#attempts.set(row.name, attempt);
    this.#draws++;
    if (!(await wait.until(() => this.#table?.isReadyFor(row) === true, readyWithinMs))) return undefined;
    const leaders = groups.flatMap(({ view }) => view.leaders());
    return drawRow(row, { capabilities: faults.capabilities, leaders }, random(this.#seed, 'row', row.name, attempt));
  }

  #attemptsAt({ name }: FaultRow): number {
    return this.#attempts.get(name) ?? 0;
  }

  /** Those with the fewest attempts first, and otherwise in random order. */
  #candidates() {
    const rank = (row: FaultRow): number => key(this.#seed, 'row', row.name);
    return (this.#table?.rows() ?? [])
      .filter(({ row, count }) => this.#attemptsAt(row) < attemptsMax + count)
      .sort((a, b) => this.#attemptsAt(a.row) - this.#attemptsAt(b.row) || rank(a.row) - rank(b.row));
  }
}

const isCrash = ({ kind }: FaultRow): boolean => kind.name === 'kill' || kind.name === 'power';
