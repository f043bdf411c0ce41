/**
 * Garage, an S3 store without a leader: three storage nodes, and gateways that store no objects. Each key is an object.
 * The setting `consistency_mode` is `consistent` (the default), `degraded` or `dangerous`.
 */

import { createPrivateKey } from 'node:crypto';
import { AwsClient } from 'aws4fetch';
import { defineSystem, type ServerNode } from 'clew/system';
import { untilSuccess } from '../../../systems/servers/until.ts';

const adminToken = 'clew';
const accessKey = { accessKeyId: `GK${'0'.repeat(24)}`, secretAccessKey: '0'.repeat(64) };
const s3 = new AwsClient({ ...accessKey, service: 's3', region: 'garage', retries: 0 });

/** What precedes the seed of an Ed25519 key in PKCS #8. */
const keyHeader = Buffer.from('302e020100300506032b657004220420', 'hex');

/**
 * A node's id is its public key, and `bootstrap_peers` needs the ids before any node starts. Without that list, nodes
 * that restart in their first minute have not saved their peers, and never find each other again.
 */
function identityOf({ index }: ServerNode) {
  const seed = Buffer.alloc(32, index + 1);
  const key = createPrivateKey({ key: Buffer.concat([keyHeader, seed]), format: 'der', type: 'pkcs8' });
  const publicKey = Buffer.from(key.export({ format: 'jwk' }).x ?? '', 'base64url');
  return { id: publicKey.toString('hex'), keyPair: Buffer.concat([seed, publicKey]).toString('base64') };
}

const addressOf = (node: ServerNode): string => `${identityOf(node).id}@${node.host}:3901`;

const configuration = ({ host, nodes, settings }: ServerNode): string => `replication_factor = 3
consistency_mode = ${JSON.stringify(settings['consistency_mode'] ?? 'consistent')}
metadata_dir = "meta"
data_dir = "data"
db_engine = "sqlite"
rpc_bind_addr = "${host}:3901"
rpc_public_addr = "${host}:3901"
rpc_secret = "${'1'.repeat(64)}"
bootstrap_peers = ${JSON.stringify(nodes.map(addressOf))}
[s3_api]
api_bind_addr = "${host}:3900"
s3_region = "garage"
[admin]
api_bind_addr = "${host}:3903"
admin_token = "${adminToken}"
`;

async function parse<Result>(response: Response): Promise<Result> {
  const body = await response.text();
  if (!response.ok) throw new Error(/<Message>([^<]*)/.exec(body)?.[1] ?? body);
  return JSON.parse(body === '' ? 'null' : body) as Result;
}

async function administer<Result>({ host }: ServerNode, endpoint: string, body?: object): Promise<Result> {
  const request = body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) };
  const headers = { authorization: `Bearer ${adminToken}` };
  return parse(await fetch(`http://${host}:3903/v2/${endpoint}`, { ...request, headers }));
}

function client({ host }: ServerNode) {
  const url = (key: string) => `http://${host}:3900/clew/${key}`;
  return {
    async read(key: string) {
      const response = await s3.fetch(url(key));
      return (await response.clone().text()).includes('NoSuchKey') ? null : parse<number>(response);
    },
    write: async (key: string, value: unknown) =>
      parse(await s3.fetch(url(key), { method: 'PUT', body: JSON.stringify(value) })),
  };
}

async function formCluster(nodes: readonly ServerNode[]): Promise<void> {
  for (const node of nodes) await administer(node, 'ConnectClusterNodes', nodes.map(addressOf));
  const roles = nodes.map((node) => ({
    id: identityOf(node).id,
    zone: node.name,
    tags: [],
    capacity: node.role === 'storage' ? 1e9 : null,
  }));
  await administer(nodes[0] as ServerNode, 'UpdateClusterLayout', { roles });
  await administer(nodes[0] as ServerNode, 'ApplyClusterLayout', { version: 1 });
}

export const system = defineSystem({
  name: 'garage',
  sizes: [2],
  workloads: ['register'],
  consistency: 'read-after-write',
  // Even with `metadata_fsync`, neither of its database engines syncs each commit.
  excludedFaults: ['power'],
  settingNames: ['consistency_mode'],
  recoversWithinS: 60,
  port: 3903,
  files: (node) => ({ 'garage.toml': configuration(node), 'key.txt': identityOf(node).keyPair }),
  prepare: () => [{ command: ['sh', '-ec', 'umask 077; mkdir meta; base64 -d key.txt > meta/node_key'] }],
  run: () => ({ command: ['garage', '--config', 'garage.toml', 'server'] }),
  roles: { storage: { count: 3, hasClients: false }, gateway: {} },
  async setup(nodes) {
    const first = nodes[0] as ServerNode;
    await formCluster(nodes);
    await administer(first, 'ImportKey', accessKey);
    const { id } = await administer<{ id: string }>(first, 'CreateBucket', { globalAlias: 'clew' });
    const permissions = { read: true, write: true };
    await administer(first, 'AllowBucketKey', { bucketId: id, accessKeyId: accessKey.accessKeyId, permissions });
    for (const node of nodes) await untilSuccess(() => client(node).write('ready', 0));
  },
  client,
});
