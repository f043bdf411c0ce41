/**
 * Runs `nft` in a container on the engine's host network, for users who are not root or whose engine runs elsewhere. It
 * exits at the end of its input, and so with this process.
 */

import { converse, type Nft, nftScript } from '../nft.ts';
import { findTool } from '../tools.ts';
import type { Engine } from './engine.ts';
import { startHelper } from './helper.ts';
import { aptInstall, derivedImage, imageOf, pull } from './image.ts';
import type { EngineRun } from './owner.ts';

/** For engines that can't run an nft of this machine, such as Docker Desktop on macOS. */
const baseImage = 'debian:bookworm-slim';
const installNft = aptInstall('nftables');

/** Resolves when the sidecar accepts scripts. It removes `table` when it exits. */
export async function startSidecar(run: EngineRun, table: string): Promise<Nft> {
  const line = await startHelper(run, 'sidecar', {
    Image: await sidecarImage(run.engine),
    Entrypoint: ['/bin/sh', '-c', nftScript, 'sh', table],
    Env: ['PATH=/usr/sbin:/usr/bin:/sbin:/bin'],
    User: '0',
    HostConfig: { NetworkMode: 'host', UsernsMode: 'host', CapAdd: ['NET_ADMIN'] },
  });
  return converse('nft in the sidecar', line);
}

async function sidecarImage(engine: Engine): Promise<string> {
  const image = process.env['CLEW_SIDECAR_IMAGE'] ?? '';
  if (image !== '') {
    await pull(engine, image);
    return image;
  }
  const nftPath = findTool('nft');
  if (nftPath === null || !engine.runsOurPrograms) return derivedImage(engine, 'sidecar', baseImage, installNft);
  const programs = { '/bin/sh': '/bin/sh', '/sbin/nft': nftPath };
  return imageOf(engine, 'sidecar', new Map(Object.entries(programs)));
}
