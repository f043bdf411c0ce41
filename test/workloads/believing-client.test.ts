import { describe, expect, it } from 'vitest';
import type { Request, Response } from '../../src/definitions/protocol.ts';
import { NoAnswer, type Cluster } from '../../src/cluster/cluster.ts';
import { timeline } from '../../src/sim/engine/timeline.ts';
import { rollingHash } from '../../src/sim/engine/hash.ts';
import { believingClient } from '../../src/workloads/believing-client.ts';
import { serviceClient } from '../../src/workloads/request-client.ts';

type Answer = Response | NoAnswer;

const write = { f: 'write', key: 'x', value: 1 };
const refused = new NoAnswer('connection refused', false);
const lost = new NoAnswer('connection lost', true);

/** What a write comes to where one of four nodes may be a traitor, each answers as `script` says, and n4 is the slowest. */
async function outcome(script: (node: string, call: number) => Answer) {
  const { clock, drive } = timeline({ hash: rollingHash(), perform: () => false });
  const asked: Request[] = [];
  const cluster = {
    nodes: ['n1', 'n2', 'n3', 'n4'],
    clock,
    sign: (signer: string) => `by ${signer}`,
    connect(node: string) {
      let calls = 0;
      return {
        node,
        async request(request: Request) {
          asked.push(request);
          await clock.sleep(Number(node.slice(1)));
          const answer = script(node, ++calls);
          if (answer instanceof NoAnswer) throw answer;
          return answer;
        },
        close: () => undefined,
      };
    },
  };
  const completion = await drive(() => believingClient(cluster, 7, 1).command(write));
  return { completion, asked };
}

describe('a client that trusts no single node', () => {
  it('sends the same signed request to all', async () => {
    const { asked } = await outcome(() => ({ type: 'ok' }));
    expect(asked).toHaveLength(4);
    expect(new Set(asked.map((request) => JSON.stringify(request))).size).toBe(1);
    expect(asked[0]).toMatchObject({ f: 'write', key: 'x', value: 1, session: 7, sequence: 1, signature: 'by 7' });
  });

  it('has a session of its own, also where one process opens several', async () => {
    const asked: Request[] = [];
    const cluster = {
      nodes: ['n1'],
      traitorsMax: 0,
      sign: () => '',
      ...timeline({ hash: rollingHash(), perform: () => false }),
      connect: (node: string) => ({
        node,
        request(request: Request) {
          asked.push(request);
          return Promise.resolve({ type: 'ok' });
        },
        close: () => undefined,
      }),
    } as unknown as Cluster;
    for (const process of [0, 1, 0, 1]) await serviceClient(cluster, 'n1', process).command(write);
    expect(new Set(asked.map(({ session }) => session)).size).toBe(4);
  });

  it('accepts the response on which two nodes agree, whichever comes first', async () => {
    const { completion } = await outcome((node) => ({ type: 'ok', value: node === 'n1' ? 'a lie' : 'the truth' }));
    expect(completion).toEqual({ type: 'ok', value: 'the truth', node: 'n3' });
  });

  it('retries at a node until it responds', async () => {
    const { completion } = await outcome((node, call) => {
      if (node === 'n1' || node === 'n2') return refused;
      return call < 3 ? lost : { type: 'ok' };
    });
    expect(completion).toEqual({ type: 'ok', value: 1, node: 'n4' });
  });

  it.each([
    ['a command that failed', { type: 'fail', error: 'mismatch' }, 'fail'],
    ['a refusal: other nodes may do it', { type: 'fail', error: 'overloaded' }, 'info'],
    ['silence', lost, 'info'],
    ['no node that ever got the request', refused, 'fail'],
    ['nodes that are not sure', { type: 'info', error: 'who knows' }, 'info'],
  ] as const)('understands %s', async (_what, answer, type) => {
    expect((await outcome(() => answer)).completion).toMatchObject({ type, value: 1 });
  });

  it('counts each node once, and different responses separately', async () => {
    const { completion } = await outcome((node) => ({ type: 'ok', value: node }));
    expect(completion).toMatchObject({ type: 'info' });
  });
});
