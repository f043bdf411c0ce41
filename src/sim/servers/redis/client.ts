/** The server's state for one connection. */

import { encode, type Reply } from './reply.ts';

export class Client {
  readonly id: number;
  readonly address: string;
  name = '';
  /** The RESP version of its replies: 2 or 3. */
  protocol = 2;
  database = 0;
  /** The commands queued since `MULTI`; null outside a transaction. */
  transaction: { readonly commands: (readonly string[])[]; isBroken: boolean } | null = null;
  /** The watched keys, as `database key`. `hasMissed`: one of them has changed since. */
  readonly watched = new Set<string>();
  hasMissed = false;
  readonly channels = new Set<string>();
  readonly patterns = new Set<string>();
  readonly shardChannels = new Set<string>();
  /** Commands that are queued behind a blocked one. */
  readonly queue: (readonly string[])[] = [];
  /** Replies that have not been sent. */
  output = '';
  isClosing = false;

  constructor(id: number, address: string) {
    this.id = id;
    this.address = address;
  }

  get subscriptions(): number {
    return this.channels.size + this.patterns.size;
  }
  answer(reply: Reply): void {
    this.output += encode(reply, this.protocol);
  }
  /** Discards the transaction and the watched keys, for `RESET`, `EXEC` and `DISCARD`. */
  forget(): void {
    this.transaction = null;
    this.watched.clear();
    this.hasMissed = false;
  }
}
