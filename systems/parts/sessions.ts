/**
 * Client sessions: each command is applied exactly once, however often a client sends it and the log contains it
 * (Ongaro's thesis, 6.3; the client table of Viewstamped Replication). Sessions sit between the protocol and the state
 * machine, and are replicated and snapshotted with it. A session has one command pending at a time.
 *
 * A session expires when it is idle for too long and could hold resources, or when there are too many sessions. Each
 * replica measures idle time on its own clock, but the expiry is an ordinary ordered command, which takes effect only
 * if the session has sent nothing in between.
 */

import type { Json, Request, Response } from '../../src/definitions/protocol.ts';
import type { AnswerLater, Command, CommandId, Machine } from '../machines/machine.ts';

export interface SessionSettings {
  /** The maximum number of sessions; beyond it, the least recently used one expires. */
  readonly sessionsMax: number;
  /** A session expires after being idle this long, if the machine lets sessions hold resources. */
  readonly sessionTimeoutMs: number;
}

export const sessionDefaults: SessionSettings = { sessionsMax: 10_000, sessionTimeoutMs: 1500 };

/** The last command of a session. `response` is null while the command waits; `sequence` is 0 before the first. */
interface LastCommand {
  readonly sequence: number;
  readonly response: Response | null;
}

const EXPIRED: Response = { type: 'fail', error: 'session-expired' };
const SUPERSEDED: Response = { type: 'info', error: 'a later command of this session was applied already' };

export class Sessions {
  readonly machine: Machine;
  protected readonly settings: SessionSettings;
  #last = new Map<number, LastCommand>();
  /** When this replica last applied a command of each session, on its own clock; least recent first. Not replicated. */
  readonly #usedAt = new Map<number, number>();
  /** When this replica first saw each lease, by lease number and key. Not replicated. */
  #leasesSeenAt = new Map<string, number>();
  #answer: AnswerLater = () => undefined;
  #cover: (probe: string) => void = () => undefined;

  constructor(machine: Machine, settings: SessionSettings) {
    this.machine = machine;
    this.settings = settings;
  }

  /** `answer` receives every response, `cover` every coverage point. */
  connect(answer: AnswerLater, cover: (probe: string) => void): void {
    this.#answer = answer;
    this.#cover = cover;
  }

  /** Validates a request, independently of state: returns the error, or null. */
  problem(request: Request): string | null {
    const { f, session, sequence } = request;
    if (f === 'open-session') return null;
    if (session !== undefined && !(Number.isSafeInteger(sequence) && Number(sequence) > 0)) {
      return 'a command in a session needs a sequence number, an integer from 1';
    }
    return this.machine.problem(request);
  }

  isQuery(request: Request): boolean {
    return this.machine.isQuery?.(request) ?? false;
  }

  isLocal(request: Request): boolean {
    return this.machine.isLocal?.(request) ?? false;
  }

  /** As `Machine.touches`. Commands of one session never commute: its last command must be the same at all replicas. */
  touches(command: Command): readonly string[] {
    if (command.f === 'open-session') return [nameOf(command.session)];
    if (command.f === 'close-session') {
      const held = this.machine.endSession === undefined ? [] : everything;
      return [nameOf(closed(command).session), ...held];
    }
    const touched = this.machine.touches?.(command) ?? everything;
    return command.sequence === 0 ? touched : [nameOf(command.session), ...touched];
  }

  /** The response to a command that was applied; null if it waits; undefined if it was not applied. */
  known({ session, sequence }: CommandId): Response | null | undefined {
    const last = this.#last.get(session);
    if (last === undefined || sequence === 0 || sequence > last.sequence) return undefined;
    return sequence === last.sequence ? last.response : SUPERSEDED;
  }

  /** Applies the next ordered command. `now` is this replica's monotonic time. */
  apply(command: Command, now: number): void {
    const { f, session, sequence } = command;
    if (f === 'open-session') {
      if (!this.#last.has(session)) this.#last.set(session, { sequence: 0, response: null });
      this.#use(session, now);
      this.#answer(command, { type: 'ok', value: session });
    } else if (f === 'close-session') this.#close(closed(command));
    else if (sequence === 0) this.#answerUnlessNull(command, this.machine.apply(command, this.#answerLater));
    else if (this.isOpen(session)) {
      this.#use(session, now);
      this.#answerUnlessNull(command, this.#applyOnce(command));
    } else {
      this.#cover('session-expired');
      this.#answer(command, EXPIRED);
    }
    if (this.machine.leases !== undefined) this.#leases(now);
  }

  /** Evaluates a query on the current state. Returns whether it responded. */
  query(query: Command): boolean {
    const response = this.machine.apply(query, this.#answerLater);
    this.#answerUnlessNull(query, response);
    return response !== null;
  }

  /** Whether an expired session, which has lost its resources, may still be used. */
  protected readonly outliveTheirEnd: boolean = false;

  isOpen(session: number): boolean {
    return this.#last.has(session);
  }

  #applyOnce(command: Command): Response | null {
    const { session, sequence } = command;
    const known = this.known(command);
    if (known !== undefined) {
      this.#cover('session-duplicate');
      return known;
    }
    // The machine may respond to this very command through `answerLater`, while `apply` is still running.
    this.#last.set(session, { sequence, response: null });
    const response = this.machine.apply(command, this.#answerLater);
    if (response !== null) this.#last.set(session, { sequence, response });
    return response;
  }

  #answerUnlessNull(id: CommandId, response: Response | null): void {
    if (response !== null) this.#answer(id, response);
  }

  readonly #answerLater = (id: CommandId, response: Response): void => {
    const { session, sequence } = id;
    if (sequence > 0) {
      if (this.#last.get(session)?.sequence !== sequence) return;
      this.#last.set(session, { sequence, response });
    }
    this.#answer(id, response);
  };

  #use(session: number, now: number): void {
    this.#usedAt.delete(session);
    this.#usedAt.set(session, now);
  }

  /**
   * The requests that close all sessions that have been idle too long, or else one session if there are too many. The
   * session `active` has just sent a request.
   */
  expired(now: number, active: number | null): readonly Request[] {
    if (active !== null && this.#usedAt.has(active)) this.#use(active, now);
    const { sessionsMax, sessionTimeoutMs } = this.settings;
    const silentSince = this.machine.endSession === undefined ? -Infinity : now - sessionTimeoutMs;
    const due: number[] = [];
    for (const [session, usedAt] of this.#usedAt) {
      if (usedAt >= silentSince && (due.length > 0 || this.#usedAt.size <= sessionsMax)) break;
      due.push(session);
    }
    return due.map((session) => {
      // Do not propose it again before all other sessions have had their turn.
      this.#use(session, now);
      return { f: 'close-session', value: { session, sequence: this.#last.get(session)?.sequence ?? 0 } };
    });
  }

  /**
   * The requests that expire the machine's leases which have run out by `now`. Each replica times a lease from when it
   * applied the granting command, or later: after a restart every lease has its full duration again.
   */
  lapsed(now: number): readonly Request[] {
    const over = this.#leases(now).filter(({ lease, seenAt }) => now - seenAt > lease.forMs);
    // The proposal may be lost, so repeat it after a while.
    for (const { name, lease } of over) this.#leasesSeenAt.set(name, now - lease.forMs + proposedAgainMs);
    return over.map(({ lease: { key, number } }) => ({ f: 'expire', key, value: number }));
  }

  /** The active leases, and when this replica first saw each. */
  #leases(now: number) {
    const leases = (this.machine.leases?.() ?? []).map((lease) => {
      const name = `${lease.number} ${lease.key}`;
      return { name, lease, seenAt: this.#leasesSeenAt.get(name) ?? now };
    });
    this.#leasesSeenAt = new Map(leases.map(({ name, seenAt }) => [name, seenAt]));
    return leases;
  }

  #close(id: CommandId): void {
    const { session, sequence } = id;
    const last = this.#last.get(session);
    if (last?.sequence !== sequence) return;
    if (!this.outliveTheirEnd) this.#last.delete(session);
    else if (last.response === null) {
      this.#last.set(session, { sequence, response: EXPIRED });
      this.#answer(id, EXPIRED);
    }
    this.#usedAt.delete(session);
    this.machine.endSession?.(session, this.#answerLater);
  }

  save(): Json {
    const sessions = Array.from(this.#last, ([session, { sequence, response }]): Json => [session, sequence, response]);
    return { machine: this.machine.save(), sessions };
  }

  restore(saved: Json, now: number): void {
    const { machine, sessions } = saved as {
      readonly machine: Json;
      readonly sessions: readonly (readonly [session: number, sequence: number, response: Response | null])[];
    };
    this.machine.restore(machine);
    this.#last = new Map(sessions.map(([session, sequence, response]) => [session, { sequence, response }]));
    this.#usedAt.clear();
    for (const session of this.#last.keys()) this.#usedAt.set(session, now);
  }
}

/** The name touched by commands that commute with no other. */
const everything: readonly string[] = [''];

const proposedAgainMs = 500;

const nameOf = (session: number): string => `session ${session}`;

const closed = ({ value }: Command): CommandId => value as CommandId;

/**
 * Sessions whose ids the clients choose, for systems in which no single replica can be trusted to assign them. They are
 * open from the start. An expired one loses its resources but can be used again, so the table grows with the number of
 * clients.
 */
export class NamedSessions extends Sessions {
  protected override readonly outliveTheirEnd = true;

  override isOpen(): boolean {
    return true;
  }

  override expired(now: number, active: number | null): readonly Request[] {
    return this.machine.endSession === undefined ? [] : super.expired(now, active);
  }
}
