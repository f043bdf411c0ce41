import { expect, it } from 'vitest';
import { normalize } from '../../src/definitions/definition.ts';

it('a normalized definition keeps its inherited methods and its own fields', () => {
  class Server {
    name = 'store';
    description = '';
    workloads = [];
    survives = [];
    kind = 7;
    client = () => ({});
    firstNode(): number {
      return this.kind;
    }
  }
  const system = normalize(Object.freeze(new Server()));
  expect([system.systemKind, system.mutants, system.firstNode()]).toEqual(['servers', [], 7]);
});
