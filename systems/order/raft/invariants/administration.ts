/**
 * Checks the membership that servers use and report to administrators against their logs, not against their beliefs.
 */

import type { ClusterState, NodeId, Request } from '../../../../src/definitions/protocol.ts';
import { configurationText, isVoterOf, votersOf, type Configuration } from '../configuration.ts';
import type { RaftState } from '../inspection.ts';
import type { Entry } from '../messages.ts';
import { invariant } from './invariant.ts';

interface Placed {
  readonly index: number;
  readonly configuration: Configuration;
}

/** The configurations in one server's log, including those that a snapshot has covered since. */
interface Scanned {
  index: number;
  entry: Entry | null;
  held: Placed[];
}

/** Tracks every configuration that was ever committed, in order, by scanning the logs of the servers. */
class Configurations {
  readonly #servers: ClusterState<RaftState>;
  readonly committed: Placed[] = [];
  readonly #scanned = new Map<NodeId, Scanned>();

  constructor(servers: ClusterState<RaftState>) {
    this.#servers = servers;
  }

  /** Scans a server's new log entries. Returns the configuration in effect there, or null if it is unknown. */
  scan(id: NodeId): Configuration | null {
    const server = this.#servers.node(id);
    if (server === null) {
      this.#scanned.delete(id);
      return null;
    }
    const { log, commitIndex, membership } = server;
    if (this.committed.length === 0) this.committed.push({ index: 0, configuration: membership.committed });
    let scanned = this.#scanned.get(id);
    const isSame =
      scanned !== undefined &&
      scanned.index >= log.first &&
      scanned.index <= log.lastIndex &&
      log.entry(scanned.index) === scanned.entry;
    if (scanned === undefined || !isSame) {
      const index = log.first;
      const held = this.committed.filter((placed) => placed.index <= index);
      this.#scanned.set(id, (scanned = { index, entry: null, held }));
    }
    for (let index = scanned.index + 1; index <= log.lastIndex; index++) {
      const { members } = log.entry(index);
      if (members !== undefined) scanned.held.push({ index, configuration: members });
    }
    scanned.index = log.lastIndex;
    scanned.entry = log.entry(log.lastIndex);
    const last = this.committed.at(-1)?.index ?? 0;
    for (const placed of scanned.held) {
      if (placed.index > last && placed.index <= commitIndex) this.committed.push(placed);
    }
    return scanned.held.at(-1)?.configuration ?? null;
  }
}

export const membersAsLogged = invariant(
  'members-as-logged',
  'a server uses the last configuration in its log or snapshot (Raft thesis, section 4.1)',
  'a server counts the wrong majority, and an acknowledged write can be lost',
  (servers) => {
    const configurations = new Configurations(servers);
    return {
      onEvent(id) {
        const holds = configurations.scan(id);
        const current = servers.node(id)?.membership.current;
        if (holds === null || current === undefined || holds === current) return null;
        const [logged, believed] = [configurationText(holds), configurationText(current)];
        return logged === believed
          ? null
          : {
              reason: `${id} uses the configuration ${believed}, but its log says ${logged}`,
              nodes: [id],
              topics: ['snapshot'],
            };
      },
    };
  },
);

export const membersTold = invariant(
  'members-told',
  'the voters that a leader reports are committed, and were not yet superseded when the request arrived (Raft thesis, sections 4.1 and 6.4)',
  'an administrator turns off a server that is still needed, and clients wait',
  (servers) => {
    const configurations = new Configurations(servers);
    /** For each request, the last configuration that was committed when it arrived. */
    const pending = new WeakMap<Request, number>();
    return {
      onRequest(_id, request) {
        if (request.f === 'change-members') pending.set(request, Math.max(0, configurations.committed.length - 1));
      },
      onEvent(id) {
        configurations.scan(id);
        return null;
      },
      onReply(id, request, { type, ...response }) {
        const since = pending.get(request);
        if (since === undefined || type !== 'ok' || !('value' in response)) return null;
        const reported = JSON.stringify(response.value);
        const possible = configurations.committed.slice(since).map(({ configuration }) => votersOf(configuration));
        if (possible.some((voters) => JSON.stringify(voters) === reported)) return null;
        return {
          reason: `${id} reports the voters ${reported}, expected one of: ${possible.map((voters) => voters.join(' ')).join(', ')}`,
          slots: configurations.committed.slice(since).map(({ index }) => index),
        };
      },
    };
  },
);

export const leaderTold = invariant(
  'leader-told',
  'the server that is reported as leader has been leader since the request arrived (Raft thesis, section 3.10)',
  'an administrator sends clients to a server that is no longer the leader',
  (servers) => {
    const latest = { id: '', term: 0 };
    /** The last term in which each server has led. */
    const led = new Map<NodeId, number>();
    const pending = new WeakMap<Request, { readonly leader: NodeId; readonly term: number }>();
    return {
      onRequest(id, request) {
        if (request.f !== 'transfer-leadership') return;
        pending.set(request, { leader: latest.id, term: servers.node(id)?.term ?? 0 });
      },
      onEvent(id) {
        const server = servers.node(id);
        if (server?.role !== 'leader') return null;
        const { term } = server;
        led.set(id, term);
        if (term > latest.term) Object.assign(latest, { id, term });
        return null;
      },
      onReply(id, request, response) {
        const before = pending.get(request);
        if (before === undefined || response.type !== 'ok') return null;
        const reported = response.value as NodeId;
        return reported === before.leader || (led.get(reported) ?? 0) > before.term
          ? null
          : {
              reason: `${id} reports ${reported} as leader, but ${before.leader} had taken over before the request`,
              nodes: [reported, before.leader],
            };
      },
    };
  },
);

/** How long, by the leader's clock, a server may keep following a leader that sends TimeoutNow with every heartbeat. */
const transferGraceMs = 250;
/** Tolerate one transfer in which every TimeoutNow was lost. */
const maxMissed = 1;

interface PendingTransfer {
  readonly to: NodeId;
  readonly term: number;
  /** The state of the transfer's target; a restart replaces this object. */
  readonly state: RaftState;
  readonly before: number;
  /** The first leader timestamp that the target received after the request. */
  since: number | null;
}

export const takesOver = invariant(
  'takes-over',
  'a server that has all entries stands for election when its leader tells it to (Raft thesis, section 3.10)',
  'a leadership transfer takes as long as a failover, and clients wait that long',
  (servers) => {
    const pending = new Map<Request, PendingTransfer>();
    let missed = 0;
    return {
      onRequest(id, request) {
        const leader = request.f === 'transfer-leadership' ? servers.node(id) : null;
        if (leader?.role !== 'leader') return;
        const to = request.value as NodeId;
        const state = to === id ? null : servers.node(to);
        const isReady = leader.followers.get(to)?.matchIndex === leader.log.lastIndex;
        if (state?.term !== leader.term || !isReady || !isVoterOf(leader.membership.current, to)) return;
        pending.set(request, { to, term: leader.term, state, before: state.leaderTime, since: null });
      },
      onEvent(id) {
        for (const [request, one] of pending) {
          if (one.to !== id) continue;
          const { state, term, before } = one;
          if (servers.node(id) !== state || state.term !== term || state.role !== 'follower') {
            pending.delete(request);
            continue;
          }
          if (state.leaderTime > before) one.since ??= state.leaderTime;
          if (one.since === null || state.leaderTime < one.since + transferGraceMs) continue;
          pending.delete(request);
          if (++missed > maxMissed)
            return {
              reason: `${id} was told to take over in term ${term}, and has repeatedly stayed a follower`,
              terms: [term],
            };
        }
        return null;
      },
      onReply(_id, request) {
        pending.delete(request);
        return null;
      },
    };
  },
);
