import { describe, expect, it } from 'vitest';
import type { Edge } from '../../src/cluster/faults.ts';
import { nodeTables, type NodeTablesOptions } from '../../src/cluster/node-tables.ts';

const edges: readonly Edge[] = [['n1', 'n2']];

/** Tables that write down what they run; `paths` are the networks of the nodes. */
function recorded(delayedBy: NodeTablesOptions['delayedBy'], paths: Record<string, string | null> = {}) {
  const ran: string[] = [];
  let counted = 0;
  const tables = nodeTables({
    addresses: { n1: '10.0.0.2', n2: '10.0.0.3', n3: '10.0.0.4' },
    delayedBy,
    namespaceOf: (node) => Promise.resolve(paths[node] === undefined ? `/net/${node}` : paths[node]),
    run({ argv, input }) {
      ran.push(`${argv.join(' ')}\n${input}`);
      return Promise.resolve(`counter by_duplicate { packets ${counted} bytes 1 }`);
    },
    serve(argv) {
      const served = argv.filter((word) => word.startsWith('--net=')).join(' ');
      ran.push(`serve ${served}`);
      return Promise.resolve(() => void ran.push(`end ${served}`));
    },
  });
  return {
    tables,
    paths,
    count: (packets: number) => void (counted = packets),
    /** What has run since it was last asked, without the table itself. */
    news: () => ran.splice(0).filter((text) => !text.includes('table ip clew {')),
  };
}

describe('with netem', () => {
  it('each delay has its own band, and nftables selects its packets', async () => {
    const { tables, news } = recorded('netem');
    await tables.shape([
      { edges, delayMs: 30, jitterMs: 10, loss: 0.5 },
      { edges: [['n1', 'n3']], delayMs: 60, reorder: 0.25 },
      { edges: [['n2', 'n1']], duplicate: 0.1 },
      { edges: [['n3', 'n1']], loss: 0.5, bandwidthKbps: 64 },
    ]);
    await tables.shape([]);
    expect(news().join('')).toMatchInlineSnapshot(`
      "nsenter --net=/net/n1 tc -batch -
      qdisc replace dev eth0 root handle 1: prio bands 16 priomap 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0
      qdisc replace dev eth0 parent 1:2 handle 2: netem delay 35ms 5ms rate 10gbit limit 10000
      qdisc replace dev eth0 parent 1:3 handle 3: netem delay 60ms 0ms rate 10gbit limit 10000
      qdisc replace dev eth0 parent 1:4 handle 4: netem delay 110ms 0ms rate 10gbit limit 10000
      nsenter --net=/net/n2 nft -f -
      flush chain ip clew shape
      add rule ip clew shape ip daddr 10.0.0.2 meta mark set 2147483648
      add rule ip clew shape ip daddr 10.0.0.2 meta random < 429496730 counter name by_duplicate dup to ip daddr
      nsenter --net=/net/n1 nft -f -
      flush chain ip clew shape
      add rule ip clew shape ip daddr 10.0.0.3 meta mark set 2147483648 meta priority set 1:2
      add rule ip clew shape ip daddr 10.0.0.4 meta mark set 2147483648 meta priority set 1:3
      add rule ip clew shape ip daddr 10.0.0.4 meta random < 1073741824 counter name by_reorder meta mark set 2147483648 meta priority set 1:4
      nsenter --net=/net/n1 nft -f -
      flush chain ip clew shape
      nsenter --net=/net/n2 nft -f -
      flush chain ip clew shape
      "
    `);
  });

  it("a link keeps its band while another link's delay changes again and again", async () => {
    const { tables, news } = recorded('netem');
    const lasting = { edges, delayMs: 250 };
    await tables.shape([lasting]);
    news();
    for (let delayMs = 1; delayMs <= 40; delayMs++) await tables.shape([{ edges: [['n1', 'n3']], delayMs }, lasting]);
    const commands = news().join('');
    expect(commands.match(/10\.0\.0\.3 .* 1:2$/gm)).toHaveLength(40);
    expect(commands).not.toMatch(/qdisc del|root|parent 1:2 /);
    expect(new Set(commands.match(/parent \S+/g)).size).toBe(14);
  });

  it('a node supports at most 15 different delays', async () => {
    const { tables } = recorded('netem');
    const rules = Array.from({ length: 16 }, (_, i) => ({ edges: [['n1', `p${i}`]] as const, delayMs: i + 1 }));
    await tables.shape(rules.slice(1));
    await expect(tables.shape(rules)).rejects.toThrow('at most 15');
  });
});

describe('with the queue', () => {
  it('the receiving node marks each packet with its delay', async () => {
    const { tables, news } = recorded('queue');
    await tables.shape([{ edges, delayMs: 30, jitterMs: 10, reorder: 0.5 }]);
    await tables.shape([]);
    expect(news().join('\n')).toMatchInlineSnapshot(`
      "serve --net=/net/n2
      nsenter --net=/net/n2 sh -c nft add rule ip clew hold 'meta mark & 2147483648 != 0 meta mark & 2147483647 != 0 queue num 0 bypass' 2>/dev/null || iptables -t mangle -A PREROUTING -m mark --mark 2147483648/2147483648 -m mark ! --mark 0/2147483647 -j NFQUEUE --queue-num 0 --queue-bypass

      nsenter --net=/net/n2 nft -f -
      flush chain ip clew shape
      add rule ip clew shape ip saddr 10.0.0.2 meta mark set 2149449738
      add rule ip clew shape ip saddr 10.0.0.2 meta random < 2147483648 counter name by_reorder meta mark set 2152726538

      nsenter --net=/net/n2 nft -f -
      flush chain ip clew shape
      "
    `);
  });

  it('the delay program runs only where packets are delayed, and while one of its namespaces exists', async () => {
    const both = [...edges, ['n2', 'n1']] as const;
    const { tables, news, paths } = recorded('queue');
    const programs = () => news().filter((text) => /^(serve|end)/.test(text));
    await tables.shape([{ edges: both, duplicate: 0.5 }]);
    expect(programs()).toEqual([]);
    await tables.shape([{ edges: both, delayMs: 5 }]);
    await tables.shape([{ edges: both, delayMs: 6 }]);
    expect(programs()).toEqual(['serve --net=/net/n2 --net=/net/n1']);
    paths['n1'] = '/net/n1 again';
    await tables.renew('n1');
    expect(programs()).toEqual(['serve --net=/net/n1 again']);
    paths['n2'] = null;
    await tables.renew('n2');
    expect(programs()).toEqual(['end --net=/net/n2 --net=/net/n1']);
    tables.close();
    expect(programs()).toEqual(['end --net=/net/n1 again']);
  });
});

describe('affected packets', () => {
  it('are still counted after their node gets a new network namespace', async () => {
    const { tables, count, paths, news } = recorded('queue');
    expect(await tables.hits()).toBe(0);
    await tables.shape([{ edges, duplicate: 0.5 }]);
    count(7);
    expect(await tables.hits()).toBe(7);
    paths['n2'] = '/net/n2 again';
    await tables.renew('n2');
    count(2);
    expect(await tables.hits()).toBe(9);
    await tables.shape([]);
    news();
    expect(await tables.hits()).toBe(9);
    expect(news()).toEqual([]);
  });

  it('number zero before there is a rule', async () => {
    const { tables, news } = recorded('queue');
    await tables.shape([{ edges, loss: 0.5 }]);
    await tables.renew('n1');
    expect(news()).toEqual([]);
  });
});

it.each([0, 1, 2])('the other nodes get their rules if a node exits before its command %i', async (commandsLeft) => {
  const shaped = new Set<string>();
  let [hasLeft, listeners] = [false, 0];
  const tables = nodeTables({
    addresses: { n1: '10.0.0.2', n2: '10.0.0.3' },
    delayedBy: 'queue',
    namespaceOf: async (node) => (hasLeft && node === 'n2' ? null : node),
    async run({ argv: [, network = ''], input }) {
      if (network === '--net=n2' && commandsLeft-- <= 0) throw new Error('cannot open');
      if (input.includes('add rule ip clew shape')) shaped.add(network);
      return '';
    },
    async serve() {
      listeners++;
      return () => listeners--;
    },
    retrying: (update) =>
      update().catch(() => {
        hasLeft = true;
        return update();
      }),
  });
  await tables.shape([{ edges: [...edges, ['n2', 'n1']], delayMs: 30 }]);
  expect([[...shaped], listeners]).toEqual([['--net=n1'], 1]);
});
