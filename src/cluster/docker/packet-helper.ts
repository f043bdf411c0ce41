/**
 * Runs the commands of `node-tables.ts` in a container that shares one node's network namespace, for users who are not
 * root or whose engine runs elsewhere. Each start of the node makes a new namespace, and so needs a new container.
 */

import { globSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { basename } from 'node:path';

import { RunError } from '../../core/errors.ts';
import { modulePath } from '../../core/package.ts';
import { callsByLine } from '../calls-by-line.ts';
import type { NamespaceTools } from '../node-tables.ts';
import { bundleCall } from '../protocol-host/bundle.ts';
import { within } from '../settled.ts';
import { findTool } from '../tools.ts';
import type { Engine } from './engine.ts';
import { startHelper } from './helper.ts';
import { aptInstall, derivedImage, imageOf, registryImage } from './image.ts';
import type { EngineRun } from './owner.ts';
import type { PacketOrders } from './packet-agent.ts';

const name = 'the container that delays packets';
const answersWithinMs = 60_000;

/** `network` is a network mode of Docker. */
export async function startPacketHelper(run: EngineRun, role: string, network: string): Promise<NamespaceTools> {
  const agent = await bundleCall('packet-agent', modulePath(import.meta.url, './packet-agent'), 'runPacketAgent()');
  const { image, variables } = await helperImage(run.engine);
  const stream = await startHelper(run, role, {
    Image: image,
    // Its stderr would be mixed with its responses.
    Entrypoint: ['/bin/sh', '-c', 'exec node -e "$0" 2>/dev/null', await readFile(agent.path, 'utf8')],
    Env: variables,
    User: '0',
    // iptables needs NET_RAW.
    HostConfig: { NetworkMode: network, UsernsMode: 'host', CapAdd: ['NET_ADMIN', 'NET_RAW'] },
  });
  const { theirs, end } = callsByLine<PacketOrders, object>({}, stream, stream);
  for (const event of ['end', 'close', 'error']) stream.on(event, () => end(new RunError(`${name} has ended`)));
  const inTime = <Value>(call: Promise<Value>) => within(answersWithinMs, call, `${name} did not answer in time`);
  return {
    run: (command) => inTime(theirs.run(command)),
    async serve([first, ...rest]) {
      // The last two words are this machine's Node.js and its script.
      const source = await readFile(rest.at(-1) ?? '', 'utf8');
      const program = await inTime(theirs.serve([first, ...rest.slice(0, -2)], source));
      // If the container has ended, so has the program.
      return () => void theirs.kill(program).catch(() => undefined);
    },
    close: () => void stream.destroy(),
  };
}

/** The engine's probe reports a tool that is needed and missing. */
const tools = ['sh', 'env', 'head', 'nft', 'tc', 'perl', 'iptables'];
/** iptables loads these while it runs, so `ldd` does not list them. */
const iptablesExtensions = '/usr/{lib,lib64,lib/*-linux-*}/xtables/libxt_{standard,mark,NFQUEUE}.so';

async function helperImage(engine: Engine): Promise<{ image: string; variables: string[] }> {
  if (findTool('nft') === null || !engine.runsOurPrograms) {
    const install = aptInstall('nftables', 'iproute2', 'iptables');
    return { image: await derivedImage(engine, 'sidecar', registryImage.image, install), variables: [] };
  }
  const files = new Map([['/bin/node', process.execPath]]);
  for (const tool of tools) {
    const path = findTool(tool);
    if (path !== null) files.set(`/bin/${tool}`, path);
  }
  for (const path of globSync(iptablesExtensions)) files.set(`/xtables/${basename(path)}`, path);
  const variables = ['PATH=/bin', 'XTABLES_LIBDIR=/xtables', 'XTABLES_LOCKFILE=/tmp/xtables.lock'];
  return { image: await imageOf(engine, 'sidecar', files), variables };
}
