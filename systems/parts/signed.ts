/** Signed messages, which prove their sender even when forwarded. For Byzantine fault-tolerant protocols. */

import type { Command } from '../machines/machine.ts';
import type { Env, Json, NodeId } from '../../src/definitions/protocol.ts';

/** Node `i` has signed all the other fields. */
export type Signed<Content> = Content & { readonly i: NodeId; readonly signature: string };

type Signing = Pick<Env<never>, 'self' | 'sign'>;
type Checking = Pick<Env<never>, 'self' | 'peers' | 'verify'>;

export function signed<const Content extends Readonly<Record<string, Json>>>(
  content: Content,
  env: Signing,
): Signed<Content> {
  const own = { ...content, i: env.self };
  return { ...own, signature: env.sign(own) };
}

export function isSigned(message: Signed<Readonly<Record<string, Json>>>, env: Checking): boolean {
  const { signature, ...content } = message;
  const isNode = message.i === env.self || env.peers.includes(message.i);
  return isNode && env.verify(message.i, content, signature);
}

/** Whether the command's client has signed it, so that no node can have forged or altered it. */
export function isSignedByClient({ signature = '', ...signed }: Command, env: Pick<Env<never>, 'verify'>): boolean {
  return env.verify(String(signed.session), signed, signature);
}

export const signersOf = (messages: readonly Signed<unknown>[]): ReadonlySet<NodeId> =>
  new Set(messages.map(({ i }) => i));

/** One node's signature, without the signed content. */
export type Share = { readonly i: NodeId; readonly signature: string };

/** The signatures of several nodes on the same content. */
export const sharesOf = (messages: readonly Signed<unknown>[]): readonly Share[] =>
  messages.map(({ i, signature }) => ({ i, signature }));
