/** A harness for a single node: the test plays its peers, its disk and its clocks, step by step. */

import type {
  CreateProtocol,
  DiskImage,
  Env,
  Json,
  NodeId,
  Request,
  RequestId,
  Response,
} from '../../src/definitions/protocol.ts';
import { signatures } from '../../src/sim/engine/signatures.ts';
import { testDisk } from './disk.ts';
import { frozen } from './freeze.ts';

export interface Sent<Message> {
  readonly to: NodeId;
  readonly message: Message;
}

export interface AloneOptions<Message> extends Partial<Pick<Env<Message>, 'sign' | 'verify' | 'digest' | 'wallNow'>> {
  readonly create: CreateProtocol<Message>;
  readonly self: NodeId;
  readonly peers: readonly NodeId[];
  readonly image?: DiskImage;
  readonly settings?: Readonly<Record<string, Json>>;
  /** What it draws at random, always. */
  readonly drawn?: number;
}

export type Alone<Message> = ReturnType<typeof alone<Message>>;

export const empty: DiskImage = { values: new Map(), logs: new Map() };

/** A node, started, with its first syncs done. */
export function alone<Message>(options: AloneOptions<Message>) {
  const { create, self, peers, image = empty, settings = {}, drawn = 0.5, wallNow = () => 0, ...signing } = options;
  let now = 0;
  let out: Sent<Message>[] = [];
  let requests = 0;
  const timers = new Map<string, number>();
  const responses = new Map<RequestId, Response>();
  const probes = new Map<string, Json>();
  const counts = new Map<string, number>();
  const disk = testDisk(() => undefined, image);
  const node = create(
    {
      self,
      peers,
      send: (to, message) => out.push({ to, message: frozen(message) }),
      // Clocks have a grain; this one's is coarse.
      setTimer: (name, afterMs) => timers.set(name, now + Math.floor(afterMs)),
      cancelTimer: (name) => timers.delete(name),
      monotonicNow: () => now,
      wallNow,
      random: () => drawn,
      disk,
      ...signatures(self),
      ...signing,
      reply(request, response) {
        if (responses.has(request)) throw new Error(`request ${request} is answered twice`);
        responses.set(request, frozen(response));
      },
      probe(name, detail = null) {
        probes.set(name, detail);
        counts.set(name, (counts.get(name) ?? 0) + 1);
      },
      buggify: () => false,
    },
    settings,
  );
  const taken = (): Sent<Message>[] => {
    const all = out;
    out = [];
    return all;
  };
  const complete = (): boolean => {
    const ticket = disk.complete();
    if (ticket !== null) node.onSynced(ticket);
    return ticket !== null;
  };
  const settle = (): Sent<Message>[] => {
    while (complete());
    return taken();
  };
  node.start(image);
  return {
    /** What it sent at its start. */
    begun: settle(),
    /** Hands the node a message and gives what it sends on that. */
    receive(from: NodeId, message: Message): Sent<Message>[] {
      node.onMessage(from, frozen(message));
      return taken();
    },
    request(request: Request): RequestId {
      node.onRequest(++requests, frozen(request));
      return requests;
    },
    /** Lets the oldest sync complete and gives what the node sends on that; fails when none is under way. */
    synced(): Sent<Message>[] {
      if (!complete()) throw new Error('no sync is under way');
      return taken();
    },
    /** Lets all syncs complete and gives what the node sends on that. */
    settle,
    /** Lets time pass; timers that are due fire in order. Syncs do not complete by themselves, unless `afterEach` lets them. */
    pass(ms: number, afterEach: () => void = () => undefined): Sent<Message>[] {
      const end = now + ms;
      for (let fired = 0; ; fired++) {
        if (fired > 1000 + ms) throw new Error('timers fire without end');
        const [name, at] = [...timers].sort(([, a], [, b]) => a - b)[0] ?? ['', Infinity];
        if (at > end) break;
        now = Math.max(now, at);
        timers.delete(name);
        node.onTimer(name);
        afterEach();
      }
      now = end;
      return taken();
    },
    /** All answers so far, in their order. */
    responses: (): readonly Response[] => [...responses.values()],
    response: (id: RequestId): Response | undefined => responses.get(id),
    probe: (name: string): Json | undefined => probes.get(name),
    /** How often a probe was reached. */
    probed: (name: string): number => counts.get(name) ?? 0,
    /** What a crash now would leave, with `kept` writes of the sync under way. */
    crash: (kept?: number): DiskImage => disk.crash(kept),
    syncing: (): number => disk.syncing(),
  };
}
