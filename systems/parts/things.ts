/** Tracks the resources that each command grants and releases, so that a report can show who took what from whom. */

import type { Command, Machine, Thing } from '../machines/machine.ts';

/** The resources under one key that a command added and removed. */
export interface ThingsChanged {
  readonly key: string;
  readonly by: Command;
  readonly came: readonly SeenThing[];
  readonly went: readonly SeenThing[];
  /** The key's state after the command; undefined if the machine does not describe it. */
  readonly state?: string | undefined;
}

/** `isOver`: its session had already ended, and it should have been removed then. */
export type SeenThing = Pick<Thing, 'name' | 'session'> & { readonly isOver?: true };

/**
 * `onThings` receives the resource changes of each command, and must not change any state. Null if there is no
 * observer.
 */
export interface ThingsObserver {
  onThings: ((changed: ThingsChanged) => void) | null;
}

/** Records the resources before a command. The returned function compares them with those after it. */
export function lookBefore(
  command: Command,
  { machine, isOpen }: { readonly machine: Machine; readonly isOpen: (session: number) => boolean },
): () => readonly ThingsChanged[] {
  const look = (): ReadonlyMap<string, readonly Thing[]> =>
    machine.things?.(command.f === 'close-session' ? undefined : command.key) ?? new Map<string, readonly Thing[]>();
  const before = look();
  const states = new Map([...before.keys()].map((key) => [key, machine.describe?.(key)]));
  // Only sessions that had already ended: a resource that disappears together with its session is correct.
  const over = new Set([...before.values()].flat().filter(({ session }) => session !== undefined && !isOpen(session)));
  return () => {
    const now = look();
    const seen = (thing: Thing): SeenThing => ({
      name: thing.name,
      ...(thing.session === undefined ? {} : { session: thing.session }),
      ...(thing.endsWithSession === true && over.has(thing) ? { isOver: true } : {}),
    });
    return [...new Set([...before.keys(), ...now.keys()])].flatMap((key): readonly ThingsChanged[] => {
      const [old = [], young = []] = [before.get(key), now.get(key)];
      const [came, went] = [without(young, old), without(old, young)];
      const state = machine.describe?.(key);
      const isSame = came.length + went.length === 0 && state === states.get(key);
      return isSame ? [] : [{ key, by: command, came: came.map(seen), went: went.map(seen), state }];
    });
  };
}

function without(all: readonly Thing[], others: readonly Thing[]): readonly Thing[] {
  const nameOf = ({ name, session, lease }: Thing): string => JSON.stringify([name, session, lease]);
  const known = new Set(others.map(nameOf));
  return all.filter((thing) => !known.has(nameOf(thing)));
}
