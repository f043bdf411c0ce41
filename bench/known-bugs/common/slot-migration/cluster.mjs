// Clew's own definition of a cluster with three shards, with takeovers and atomic migrations of slots.
import { connect } from 'node:net';
import { system as cluster } from './node_modules/clew/systems/servers/valkey-cluster.ts';

/** The first slot of each shard stays there, and names it. */
const anchors = [0, 5461, 10_922];
const slotsPerMigration = 3000;

/** Sends an inline command, and returns the response's text. */
async function call({ host }, command) {
  const socket = connect({ host, port: 6379, signal: AbortSignal.timeout(2000) });
  socket.write(`${command}\r\nQUIT\r\n`);
  const response = Buffer.concat(await socket.toArray()).toString();
  if (response.startsWith('-')) throw new Error(response.split('\r')[0]);
  return response.replace(/^\$\d+\r\n/, '').replace(/(\r\n)?\+OK\r\n$/, '');
}

function parseRange(text) {
  const [first, last = first] = text.split('-').map(Number);
  return { first, last };
}

async function primariesAt(node) {
  const lines = (await call(node, 'CLUSTER NODES')).trim().split('\n');
  return lines.flatMap((line) => {
    const [id, address, flags, , , , , , ...ranges] = line.trim().split(' ');
    const slots = ranges.filter((range) => !range.startsWith('[')).map(parseRange);
    return slots.length === 0 ? [] : { id, host: address.split(':')[0], isOwn: flags.includes('myself'), slots };
  });
}

/** Chooses slots of this primary, and the next one as their target. */
async function chooseMigration(node) {
  const primaries = await primariesAt(node);
  const index = primaries.findIndex(({ isOwn }) => isOwn);
  if (index < 0) throw new Error('it has no slots');
  const movable = primaries[index].slots.map(({ first, last }) => {
    const start = Math.max(first, ...anchors.filter((slot) => slot <= last).map((slot) => slot + 1));
    return { first: Math.max(start, last - slotsPerMigration), last };
  });
  const [range] = movable.toSorted((a, b) => b.last - b.first - (a.last - a.first));
  if (range.first > range.last) throw new Error('it has no slots to give away');
  return { ...range, source: node, target: primaries[(index + 1) % primaries.length] };
}

/** `migration` returns the node that starts one, and its command. */
export const clusterOf = (name, migration) => ({
  ...cluster,
  name: `${name}-cluster`,
  run: (node) => ({ command: cluster.run(node).command.with(0, `${import.meta.dirname}/env/bin/${name}-server`) }),
  // Power cuts show a bug that is known, and would hide others.
  survives: [...cluster.survives.filter((fault) => fault !== 'power'), 'takeover', 'migrate'],
  faultCommands: {
    ...cluster.faultCommands,
    takeover: {
      description: 'promotes a replica without an election',
      shapes: ['one'],
      request: (node) => call(node, 'CLUSTER FAILOVER TAKEOVER'),
    },
    migrate: {
      description: 'moves slots to another shard',
      shapes: ['leader'],
      async request(node) {
        const [at, command] = migration(await chooseMigration(node));
        await call(at, command);
        return `${command} at ${at.host}`;
      },
      check: () => undefined,
    },
  },
  async status(node) {
    const { leads, term } = await cluster.status(node);
    const ranges = leads.map(parseRange);
    const shards = anchors.filter((slot) => ranges.some(({ first, last }) => first <= slot && slot <= last));
    return { leads: shards.map(String), term };
  },
  badDisk: { survives: ['errors', 'hangs'] },
  // A crash report has hundreds of lines after this one.
  forbiddenLogs: [/==> .* is not true/],
});
