/** Records for how long polls confirmed each role of a server. The trace has only the changes, which may be seconds late. */

import type { Fields } from '../../core/json.ts';
import { termProbes, type PolledRole } from '../../core/roles.ts';

interface Poll {
  /** How often the node had been started. */
  readonly starts: number;
  readonly sentMs: number;
  readonly returnedMs: number;
}

export class RolePolls {
  readonly periods: PolledRole[] = [];
  readonly #last = new Map<string, { readonly index: number; readonly starts: number }>();

  add(node: string, status: Fields, { starts, sentMs, returnedMs }: Poll): void {
    const { role } = status;
    if (typeof role !== 'string') return;
    const term = [...termProbes].map((name) => status[name]).find((value) => typeof value === 'number') ?? null;
    const last = this.#last.get(node);
    const period = last && this.periods[last.index];
    if (last?.starts === starts && period?.role === role && period.term === term) {
      this.periods[last.index] = { ...period, toMs: sentMs };
      return;
    }
    this.#last.set(node, { index: this.periods.length, starts });
    this.periods.push({ node, role, term, fromMs: returnedMs, toMs: sentMs });
  }
}
