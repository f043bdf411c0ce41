/**
 * Digests and signatures on real clusters: SHA-256 and Ed25519 (RFC 8032) of canonical JSON. The control node generates
 * the keys. Each node gets its own private key and all public keys. Clients run in the control node, which signs for
 * all of them with one more key.
 */

import { createHash, createPrivateKey, createPublicKey, generateKeyPairSync, sign, verify } from 'node:crypto';

import type { Env, Json, NodeId } from '../../definitions/protocol.ts';
import { canonical } from '../../core/json.ts';

/** The keys that one node has, in PEM. */
export interface NodeKeys {
  readonly own: string;
  readonly nodes: Readonly<Record<NodeId, string>>;
  readonly clients: string;
}

/** The keys of one run, as the control node has them. */
export interface ClusterKeys {
  of(node: NodeId): NodeKeys;
  /** Signs a value as `client`. Nodes check the signature with `Env.verify`. */
  sign(client: string, value: Json): string;
}

export function newKeys(nodes: readonly NodeId[]): ClusterKeys {
  const clients = newPair();
  const pairs = new Map(nodes.map((node) => [node, newPair()]));
  const publicKeys = Object.fromEntries(Array.from(pairs, ([node, { publicKey }]) => [node, publicKey]));
  return {
    of: (node) => ({ own: pairs.get(node)?.privateKey ?? '', nodes: publicKeys, clients: clients.publicKey }),
    sign: signerWith(clients.privateKey),
  };
}

/** The signing, verification and digest functions of node `self`. */
export function signatures(self: NodeId, keys: NodeKeys): Pick<Env<never>, 'sign' | 'verify' | 'digest'> {
  const signAs = signerWith(keys.own);
  const clients = createPublicKey(keys.clients);
  const nodes = new Map(Object.entries(keys.nodes).map(([node, pem]) => [node, createPublicKey(pem)]));
  return {
    sign: (value) => signAs(self, value),
    verify: (signer, value, signature) =>
      verify(null, signedText(signer, value), nodes.get(signer) ?? clients, Buffer.from(signature, 'base64')),
    digest: (value) => createHash('sha256').update(canonical(value)).digest('base64'),
  };
}

function newPair(): { readonly publicKey: string; readonly privateKey: string } {
  return generateKeyPairSync('ed25519', {
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  });
}

function signerWith(pem: string): (signer: string, value: Json) => string {
  const key = createPrivateKey(pem);
  return (signer, value) => sign(null, signedText(signer, value), key).toString('base64');
}

/** The signed text includes the signer's name, because all clients share one key. */
const signedText = (signer: string, value: Json): Buffer => Buffer.from(canonical([signer, value]));
