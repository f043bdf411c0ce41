/**
 * Logs which session waits for which other session's lock, with the isolation levels of both. The server itself logs
 * only the waits that it aborts.
 */

import type { Sidecar, ServerEvents } from '../../lockstep/sidecar.ts';
import { message, messageReader, type Message } from './messages.ts';

/** A connection. `pid` is the number that `pg_backend_pid()` returns. */
interface Session {
  pid: number;
  /** Null if its transaction does not set one. */
  level: string | null;
}

const levels = /isolation\s+level\s+(read\s+uncommitted|read\s+committed|repeatable\s+read|serializable)/i;
/** The startup message of the connection that queries the waits. */
const greeting = Buffer.from('\0\0\0\0\0\x03\0\0user\0postgres\0database\0postgres\0\0', 'latin1');
greeting.writeInt32BE(greeting.length);

const waitsQuery = `
  select format('%s %s %s %s', extract(epoch from waiting.query_start), waiting.pid, holder, regexp_replace(waiting.query, '\\s+', ' ', 'g'))
  from pg_stat_activity waiting, unnest(pg_blocking_pids(waiting.pid)) holder
  where wait_event_type = 'Lock' order by waiting.query_start, waiting.pid, holder`;

/**
 * Whether the chunk consists of Parse, Bind, Describe, Execute and Close messages. The server responds to those only
 * after a Sync or Flush, so its silence is no sign of a wait.
 */
export function awaitsSync(chunk: Buffer): boolean {
  let at = 0;
  while (at + 5 <= chunk.length && 'PBDEC'.includes(chunk.toString('latin1', at, at + 1)))
    at += 1 + chunk.readUInt32BE(at + 1);
  return at === chunk.length;
}

export class Waits {
  readonly #server: Sidecar;
  /** The client number of that connection. */
  readonly #own: number;
  #isOpen = false;
  readonly #sessions = new Map<number, Session>();
  /** The waits that were logged already, each with the start time of its statement. */
  #known = new Set<string>();

  readonly #take: (events: ServerEvents) => void;

  /** `take` receives the server's events during these queries. */
  constructor(server: Sidecar, own: number, take: (events: ServerEvents) => void) {
    [this.#server, this.#own, this.#take] = [server, own, take];
  }

  /** Watches a client's statements for their isolation level. */
  onRequest(client: number, chunk: Buffer): void {
    const session = this.#sessions.get(client);
    const text = chunk.toString('latin1');
    const [, level] = levels.exec(text) ?? [];
    if (session !== undefined && level !== undefined) session.level = level.toLowerCase().replace(/\s+/g, ' ');
    else if (session !== undefined && /\b(?:begin|start\s+transaction)\b/i.test(text)) session.level = null;
  }
  /** Watches the server's responses to a client. The first one has its backend's pid. */
  onResponse(client: number, answer: Buffer): void {
    if (client === this.#own || this.#sessions.has(client)) return;
    const key = messageReader()(answer).find(({ type }) => type === 'K');
    if (key !== undefined) this.#sessions.set(client, { pid: key.bytes.readInt32BE(5), level: null });
  }
  left(client: number): void {
    this.#sessions.delete(client);
  }

  /** The waits that began since the last call, as log lines. */
  newWaits(): readonly string[] {
    const rows = this.#query().filter(({ type }) => type === 'D');
    const found = rows.map(({ bytes }) => bytes.toString('utf8', 11));
    const fresh = found.filter((one) => !this.#known.has(one));
    this.#known = new Set(found);
    return fresh.map((one) => {
      const [, waiting = '', holder = '', ...statement] = one.split(' ');
      return `${this.#nameOf(waiting)} waits for ${this.#nameOf(holder)}: ${statement.join(' ')}\n`;
    });
  }
  #nameOf(pid: string): string {
    const { level = null } = [...this.#sessions.values()].find((one) => String(one.pid) === pid) ?? {};
    return level === null ? `session ${pid}` : `session ${pid} (${level})`;
  }
  #query(): readonly Message[] {
    if (!this.#isOpen) {
      this.#take(this.#server.open(this.#own));
      this.#take(this.#server.data(this.#own, greeting));
      this.#isOpen = true;
    }
    const events = this.#server.data(this.#own, message('Q', waitsQuery));
    this.#take(events);
    const responses = events.done.flatMap((one) =>
      one.what === 'output' && one.client === this.#own ? [one.bytes] : [],
    );
    return messageReader()(Buffer.concat(responses));
  }
}
