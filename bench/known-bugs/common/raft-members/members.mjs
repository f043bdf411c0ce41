// What the definitions of replicated lists with changing members have in common. A member is known by its Raft address.
import { setTimeout as sleep } from 'node:timers/promises';
import { Refused } from 'clew/system';
import { lists, request } from './lists.mjs';

const firstAddress = ({ host }) => `${host}:7000`;

/** A node comes back without its votes and its log, so it must be a new member. It gets a new port for that. */
let lastPort = 7000;
const addresses = new Map();
const joining = new Set();

/** Asks all nodes at once, since any of them may hang. Only a leader acts, and the requests are idempotent. */
async function requestAtLeader({ nodes }, ...words) {
  try {
    await Promise.any(nodes.map((node) => request(node, ...words)));
  } catch ({ errors }) {
    throw errors.find((error) => !(error instanceof Refused)) ?? errors[0];
  }
}

/** The node's own address, and then those of the first members. A node that joins later gets only its own. */
export const addressArguments = (node, joined) =>
  joined === undefined ? [node, ...node.nodes].map(firstAddress) : [joined];

export const snapshot = { description: 'takes a snapshot', request: (node) => request(node, 'snapshot') };

export const listsWithMembers = {
  ...lists,
  sizes: [3, 5],
  port: undefined,
  async setup([first]) {
    const hasLeader = () =>
      requestAtLeader(first, 'read', 'none').then(
        () => true,
        () => false,
      );
    while (!(await hasLeader())) await sleep(100);
  },
  // These libraries add only a node that is running, so `ready` makes the request.
  async join({ name, host }) {
    addresses.set(name, `${host}:${++lastPort}`);
    joining.add(name);
    return addresses.get(name);
  },
  async ready(node) {
    await request(node, 'status');
    if (!joining.has(node.name)) return;
    await requestAtLeader(node, 'add', addresses.get(node.name));
    joining.delete(node.name);
  },
  leave: (node) => requestAtLeader(node, 'remove', addresses.get(node.name) ?? firstAddress(node)),
  async status(node) {
    const { voters, ...status } = await request(node, 'status');
    if (voters === undefined) return status;
    const namesOf = (set) =>
      node.nodes.filter(({ host }) => set.some((address) => address.startsWith(`${host}:`))).map(({ name }) => name);
    // openraft reports a list of sets, of which a joint configuration has two.
    const isJoint = voters.length > 1 && Array.isArray(voters[0]);
    return { ...status, members: isJoint ? voters.map(namesOf) : namesOf(voters.flat()) };
  },
  async replicaDigest(node) {
    const { digest, voters = [] } = await request(node, 'status');
    return { digest, voters: [...new Set(voters.flat())].toSorted() };
  },
};
