import { expect, it } from 'vitest';
import { emptyImage } from '../../src/cluster/protocol-host/disk-image.ts';
import { mixed } from '../../src/cluster/protocol-host/mixed-traitor.ts';
import type { Env, Json, Traitor } from '../../src/definitions/protocol.ts';

/** A mixed node of the kinds a, b and c. Each counts the starts on its disk, sets a timer and syncs. */
function started() {
  const seen: string[] = [];
  const timers = new Set<string>();
  let tickets = 0;
  const ignore = () => undefined;
  const env = {
    random: () => 0,
    setTimer: (name: string) => void timers.add(name),
    cancelTimer: (name: string) => void timers.delete(name),
    disk: { put: ignore, append: ignore, truncate: ignore, trim: ignore, sync: () => ++tickets },
  } as unknown as Env<Json>;
  const kind =
    (name: string): Traitor =>
    () =>
    (own) => ({
      start({ values }) {
        const starts = Number(values.get('starts') ?? 0);
        seen.push(`${name} starts after ${starts}`);
        own.disk.put('starts', starts + 1);
        own.setTimer(name === 'a' ? 'turn' : name, 10);
        own.disk.sync();
      },
      onTimer: (timer) => void seen.push(`${name} gets timer ${timer}`),
      onSynced: (ticket) => void seen.push(`${name} gets sync ${ticket}`),
      onMessage: (from) => void seen.push(`${name} hears ${from}`),
      onRequest: ignore,
    });
  const node = mixed(['a', 'b', 'c'].map(kind))(() => expect.unreachable())(env);
  node.start(emptyImage());
  return { node, seen, timers };
}

it('gives each kind a turn, with what the earlier ones have written', () => {
  const { node, seen } = started();
  for (let turn = 0; turn < 3; turn++) node.onTimer('turn');
  expect(seen).toEqual(['a starts after 0', 'b starts after 1', 'c starts after 2', 'a starts after 3']);
});

it('keeps the timers of a kind apart from its own', () => {
  const { node, seen, timers } = started();
  node.onTimer([...timers].find((name) => name !== 'turn') ?? '');
  expect(seen).toEqual(['a starts after 0', 'a gets timer turn']);
});

it('passes on no timer or sync of an earlier kind', () => {
  const { node, seen, timers } = started();
  const earlier = [...timers].find((name) => name !== 'turn') ?? '';
  node.onTimer('turn');
  expect(timers).not.toContain(earlier);
  node.onSynced(1);
  node.onSynced(2);
  node.onMessage('n2', null);
  expect(seen.slice(2)).toEqual(['b gets sync 2', 'b hears n2']);
});
