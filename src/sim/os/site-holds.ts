/** The holds that wait at a site of a program, where those of `holds.ts` wait for a step of a client's call. */

import type {
  FunctionCoverage,
  CallFailure,
  HeldSite,
  OpenSiteHold,
  Site,
  SiteHold,
  SiteListener,
  SiteWatch,
} from '../../cluster/sites.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';

type Hold = SiteHold | OpenSiteHold;
type Release = () => void;

/** The process in whose turns the programs of a machine run. */
interface Owner {
  readonly host: { readonly name: string };
}

interface Active {
  readonly sinceUs: number;
  /** By node and by site. */
  readonly arrivals: Map<string, Map<string, number>>;
  held: { readonly site: HeldSite; readonly releases: readonly Release[] } | null;
}

export interface SiteHoldsOptions {
  readonly nowUs: () => number;
  readonly stopProcess: (owner: Owner) => Release;
  readonly processesOf: (node: string) => Iterable<Owner>;
}

const isOpen = (hold: Hold): hold is OpenSiteHold => !('node' in hold);

export class SiteHolds implements SiteWatch {
  readonly #options: SiteHoldsOptions;
  readonly #active = new Map<Hold, Active>();
  readonly #listeners = new Set<SiteListener>();
  readonly #coveredAt = new WeakMap<Owner, number>();
  readonly #reached = new WeakMap<Hold, HeldSite>();
  #observers = 0;
  /** Grows whenever programs may need new breakpoints. */
  revision = 0;
  functionCoverage: FunctionCoverage | null = null;

  constructor(options: SiteHoldsOptions) {
    this.#options = options;
  }

  /** Naming a site costs a walk of the stack, which most runs can do without. */
  get isWatched(): boolean {
    return this.#active.size > 0 || this.#observers > 0;
  }
  listen(listener: SiteListener): () => void {
    const observers = listener.onSite === undefined ? 0 : 1;
    this.#listeners.add(listener);
    this.#observers += observers;
    return () => {
      if (this.#listeners.delete(listener)) this.#observers -= observers;
    };
  }
  coverFunctions(node: string): void {
    this.revision++;
    for (const owner of this.#options.processesOf(node)) this.#coveredAt.set(owner, this.revision);
  }
  isCoveredSince(owner: Owner, revision: number): boolean {
    return (this.#coveredAt.get(owner) ?? 0) > revision;
  }
  /** The names of the sites at which holds wait on this node. */
  awaitedAt(node: string): readonly string[] {
    return [...this.#active].flatMap(([hold, { held }]) =>
      held === null && (isOpen(hold) || hold.node === node) ? (hold.site ?? []) : [],
    );
  }
  heldBy(hold: Hold): HeldSite | null {
    return this.#reached.get(hold) ?? null;
  }

  /** Makes exactly these holds last. */
  set(wanted: readonly Hold[]): void {
    for (const [hold, { held }] of this.#active) {
      if (wanted.includes(hold)) continue;
      this.#active.delete(hold);
      if (held === null) continue;
      for (const release of held.releases) release();
      for (const { onReleased } of this.#listeners) onReleased?.(held.site);
    }
    for (const hold of wanted.filter((one) => !this.#active.has(one))) {
      this.#active.set(hold, { sinceUs: this.#options.nowUs(), arrivals: new Map(), held: null });
      this.revision++;
    }
  }

  /** A thread gets to a site. If it is held, `stopThread` is called. Returns how its call has to fail. */
  reach(
    owner: Owner,
    site: Site,
    sourceLines: () => string | undefined,
    stopThread: () => Release,
  ): CallFailure | undefined {
    const node = owner.host.name;
    for (const { onSite } of this.#listeners) onSite?.(node, site);
    for (const [hold, state] of this.#active) {
      if (state.held !== null || (hold.site === null ? site.kind === 'function' : hold.site !== site.name)) continue;
      const arrivals = state.arrivals.getOrInsertComputed(node, () => new Map());
      const skip = arrivals.get(site.name) ?? 0;
      arrivals.set(site.name, skip + 1);
      if (!(isOpen(hold) ? hold.matches(node, site, skip) : hold.node === node && skip >= (hold.skip ?? 0))) continue;
      const { fails } = hold;
      const held: HeldSite = {
        node,
        site: site.name,
        stops: hold.stops,
        reachedMs: (this.#options.nowUs() - state.sinceUs) / 1000,
        ...omitUndefined({
          skip: skip === 0 ? undefined : skip,
          at: sourceLines(),
          fails,
          path: fails && site.onDisk?.path,
        }),
      };
      this.#reached.set(hold, held);
      const ofNode = hold.stops === 'node' ? [this.#options.stopProcess(owner)] : [];
      state.held = { site: held, releases: (fails ?? 'hang') === 'hang' ? [...ofNode, stopThread()] : ofNode };
      for (const { onHeld } of this.#listeners) onHeld?.(held, site);
      return fails;
    }
    return undefined;
  }
}
