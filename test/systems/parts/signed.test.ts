import { expect, it } from 'vitest';
import { isSigned, signed } from '../../../systems/parts/signed.ts';
import type { Json } from '../../../src/definitions/protocol.ts';

const signature = (signer: string, value: Json): string => `${signer} ${JSON.stringify(value)}`;
const envOf = (self: string, peers: readonly string[]) => ({
  self,
  peers,
  sign: (value: Json) => signature(self, value),
  verify: (signer: string, value: Json, text: string) => text === signature(signer, value),
});

it('a forwarded message verifies only for its signer, and only if unchanged', () => {
  const receiver = envOf('n1', ['n2', 'n3']);
  const message = signed({ type: 'vote', n: 1 }, envOf('n2', ['n1', 'n3']));
  expect(isSigned(message, receiver)).toBe(true);
  expect(isSigned({ ...message, n: 2 }, receiver)).toBe(false);
  expect(isSigned({ ...message, i: 'n3' }, receiver)).toBe(false);
});

it('a client can sign too, but does not count as a node', () => {
  expect(isSigned(signed({ n: 1 }, envOf('7', [])), envOf('n1', ['n2']))).toBe(false);
});
