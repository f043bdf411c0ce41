/**
 * Simulated digests and signatures: fast 64-bit hashes that are the same on every machine. They need no cryptography,
 * because an `Env` signs only as its own node, so a protocol can't forge another node's signature.
 */

import type { Env, Json, NodeId } from '../../definitions/protocol.ts';
import { hashString, mixHash } from '../../core/random.ts';

export const signatures = (self: NodeId): Pick<Env<never>, 'sign' | 'verify' | 'digest'> => ({
  sign: (value) => sign(self, value),
  verify: (signer, value, signature) => signature === sign(signer, value),
  digest,
});

export const sign = (signer: string, value: Json): string => digest([signer, value]);

function digest(value: Json): string {
  hashJson(value, 1, 2);
  return hex(low) + hex(high);
}

const bytes = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'));
const byte = (hash: number, shift: number): string => bytes[(hash >>> shift) & 255] ?? '';
const hex = (hash: number): string => byte(hash, 24) + byte(hash, 16) + byte(hash, 8) + byte(hash, 0);

/** The result of the last `hashJson`. Returning a pair would allocate for each nested value. */
let low = 0;
let high = 0;

/** Computes two 32-bit hashes from two salts. Like JSON equality, they ignore the order of an object's fields. */
function hashJson(value: Json, saltLow: number, saltHigh: number): void {
  if (typeof value === 'number' && (value | 0) === value) {
    mix(~saltLow, ~saltHigh, value);
  } else if (typeof value !== 'object' || value === null) {
    mix(saltLow, saltHigh, hashString(typeof value === 'string' ? value : `(${String(value)})`));
  } else if (Array.isArray(value)) {
    low = saltLow;
    high = saltHigh;
    for (const item of value as readonly Json[]) hashJson(item, low, high);
    mix(low, high, value.length);
  } else {
    let [sumLow, sumHigh] = [saltLow, saltHigh];
    const fields = value as Readonly<Record<string, Json>>;
    // Avoids allocating a list of keys: runs with signatures spend most of their time here.
    for (const name in fields) {
      mix(saltLow, saltHigh, hashString(name));
      hashJson(fields[name] as Json, low, high);
      sumLow += low;
      sumHigh += high;
    }
    mix(saltLow, saltHigh, sumLow);
    high = mixHash(saltHigh, sumHigh);
  }
}

function mix(saltLow: number, saltHigh: number, value: number): void {
  low = mixHash(saltLow, value);
  high = mixHash(saltHigh, value);
}
