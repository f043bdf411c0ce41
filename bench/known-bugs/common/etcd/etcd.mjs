import { catchUpOptions, system } from './node_modules/clew/systems/servers/etcd.ts';

const url = ({ host }, port) => `http://${host}:${port}`;
const initialCluster = (nodes) => nodes.map((node) => `${node.name}=${url(node, 2380)}`).join();
const subsets = (items) => items.reduce((all, item) => [...all, ...all.map((some) => [...some, item])], [[]]);
const joinFile = (cluster) => `join-${cluster.replaceAll(/=[^,]*/g, '')}.json`;

const configuration = (node, cluster, state) =>
  JSON.stringify({
    name: node.name,
    'data-dir': 'data',
    'listen-client-urls': url(node, 2379),
    'advertise-client-urls': url(node, 2379),
    'listen-peer-urls': url(node, 2380),
    'initial-advertise-peer-urls': url(node, 2380),
    'initial-cluster': cluster,
    'initial-cluster-state': state,
    'enable-grpc-gateway': true,
    'snapshot-count': 50,
    ...catchUpOptions(20),
  });

/** Clew's own definition of etcd, with the installed program, frequent snapshots and all its administrator's actions. */
export const etcd = {
  ...system,
  variations: { bytes: [0, 0, 0, 0, 30_000] },
  excludedFaults: [],
  // With a file, etcd ignores its flags. So there is a file for each cluster that the node may join.
  files(node) {
    const files = { 'etcd.json': configuration(node, initialCluster(node.nodes), 'new') };
    const clusters = subsets(node.nodes).filter((nodes) => nodes.some(({ name }) => name === node.name));
    for (const cluster of clusters.map(initialCluster))
      files[joinFile(cluster)] = configuration(node, cluster, 'existing');
    return files;
  },
  run: (_node, _isRestart, joined) => ({
    command: [
      `${import.meta.dirname}/env/bin/etcd`,
      '--config-file',
      joined === undefined ? 'etcd.json' : joinFile(joined),
    ],
  }),
};

/** Its `files`, with further settings. */
export const filesWith = (settings) => (node) =>
  Object.fromEntries(
    Object.entries(etcd.files(node)).map(([name, json]) => [
      name,
      JSON.stringify({ ...JSON.parse(json), ...settings }),
    ]),
  );
