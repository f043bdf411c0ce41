/**
 * `node:diagnostics_channel` with separate channels for each process. What Node's modules publish goes to the running
 * process.
 */

import real, { type Channel } from 'node:diagnostics_channel';
import { caller, isTurnOf } from '../../os/process.ts';

type Name = string | symbol;
type Listener = Parameters<Channel['subscribe']>[0];

/** Whether Node's own modules publish on this channel. */
const isOfNode = (name: Name): boolean =>
  typeof name === 'string' &&
  /^(?:tracing:)?(?:http|http2|net|tls|dns|module|process|child_process|worker_threads|udp|console|fs)\./.test(name);

function channel(name: Name): Channel {
  // Let Node throw its own error.
  if (typeof name !== 'string' && typeof name !== 'symbol') return real.channel(name);
  const process = caller();
  const all = process.own('diagnostics channels', () => new Map<Name, Channel>());
  const known = all.get(name);
  if (known !== undefined) return known;
  const own = Object.defineProperty(real.channel(Symbol(String(name))), 'name', { value: name });
  all.set(name, own);
  if (isOfNode(name)) {
    const forward: Listener = (message) => {
      if (isTurnOf(process)) own.publish(message);
    };
    real.subscribe(name, forward);
    process.open.add(() => void real.unsubscribe(name, forward));
  }
  return own;
}

type Parts = Parameters<typeof real.tracingChannel>[0];

/** Replaces the name of a group of channels with the process's own channels. */
function channelsOf(given: Parts, parts: readonly string[]): Parts {
  if (typeof given !== 'string') return given;
  return Object.fromEntries(parts.map((part) => [part, channel(`tracing:${given}:${part}`)])) as unknown as Parts;
}

class BoundedChannel extends (Reflect.get(real, 'BoundedChannel') as new (channels: Parts) => object) {
  constructor(given: Parts) {
    super(channelsOf(given, ['start', 'end']));
  }
}

export const diagnostics = {
  ...real,
  channel,
  hasSubscribers: (name: Name) => channel(name).hasSubscribers,
  subscribe: (name: Name, listener: Listener) => channel(name).subscribe(listener),
  unsubscribe: (name: Name, listener: Listener) => channel(name).unsubscribe(listener),
  tracingChannel: (given: Parts) =>
    real.tracingChannel(channelsOf(given, ['start', 'end', 'asyncStart', 'asyncEnd', 'error'])),
  BoundedChannel,
  boundedChannel: (given: Parts) => new BoundedChannel(given),
};
