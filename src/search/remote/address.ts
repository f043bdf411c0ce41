/** Parses the address of a queue. Commands always load this file, and the rest of this folder only when given a queue. */

import { UsageError } from '../../core/errors.ts';

/** The URL of a queue. Its string form omits the password, so that it can't reach a log. */
export interface QueueAddress {
  readonly url: URL;
  toString(): string;
}

const protocols = ['redis:', 'rediss:', 'postgres:', 'postgresql:'];

/** Throws a UsageError for anything but the URL of a database that can hold a queue. */
export function parseQueue(text: string): QueueAddress {
  const url = URL.parse(text);
  if (url === null || !protocols.includes(url.protocol) || url.hostname === '') {
    // Do not echo the text: it may contain a password.
    throw new UsageError('expected a queue such as redis://host:6379 (Redis or Valkey) or postgres://host/database');
  }
  const shown = new URL(url);
  shown.username = shown.password = shown.search = '';
  return { url, toString: () => shown.href };
}
