/** Finds the Docker engine: the same one that the `docker` command would use. */

import { existsSync, readFileSync } from 'node:fs';
import { homedir, platform } from 'node:os';
import { join } from 'node:path';

import type { DockerOptions } from 'dockerode';

import { currentContext, type Environment } from './user-config.ts';

export type { Environment };

export interface EngineAddress {
  /** In the format of DOCKER_HOST: `unix:///var/run/docker.sock`, `tcp://127.0.0.1:2376` */
  readonly host: string;
  /** The setting that named the host, for messages; null for a default socket. */
  readonly from: string | null;
  /** The folder with `ca.pem`, `cert.pem` and `key.pem`; null without TLS. */
  readonly certificates: string | null;
  /** The engine is on another machine, so its containers can't be reached from here. */
  readonly isRemote: boolean;
}

/**
 * `DOCKER_HOST`, else the docker context, else the first socket that exists: the system's, Docker Desktop's, rootless
 * Docker's, Podman's.
 */
export function engineAddress(environment: Environment, exists: (path: string) => boolean = existsSync): EngineAddress {
  const {
    DOCKER_HOST: dockerHost = '',
    DOCKER_CERT_PATH: certificates = '',
    DOCKER_TLS_VERIFY: verifies = '',
  } = environment;
  if (dockerHost !== '') {
    const hasTls = verifies !== '' || dockerHost.endsWith(':2376');
    const folder = certificates === '' ? join(homedir(), '.docker') : certificates;
    return {
      host: dockerHost,
      from: 'DOCKER_HOST',
      certificates: hasTls ? folder : null,
      isRemote: isRemote(dockerHost),
    };
  }
  const context = currentContext(environment);
  if (context !== null) {
    const { name, host } = context;
    return { host, from: `docker context "${name}"`, certificates: context.certificates, isRemote: isRemote(host) };
  }
  const host = platform() === 'win32' ? 'npipe:////./pipe/docker_engine' : `unix://${socketOf(environment, exists)}`;
  return { host, from: null, certificates: null, isRemote: false };
}

function socketOf({ XDG_RUNTIME_DIR: runtime = '' }: Environment, exists: (path: string) => boolean): string {
  const system = '/var/run/docker.sock';
  const own = (path: string): readonly string[] => (runtime === '' ? [] : [join(runtime, path)]);
  const desktop = ['.docker/run/docker.sock', '.docker/desktop/docker.sock'].map((path) => join(homedir(), path));
  const podman = [...own('podman/podman.sock'), '/run/podman/podman.sock'];
  return [system, ...desktop, ...own('docker.sock'), ...podman].find(exists) ?? system;
}

function isRemote(host: string): boolean {
  if (pathOf(host) !== null) return false;
  const name = /^(?:\w+:\/\/)?(\[[^\]]*\]|[^:/]*)/.exec(host)?.[1] ?? '';
  return host.startsWith('ssh:') || !/^(localhost|127\.[\d.]+|\[::1\])$/.test(name);
}

const pathOf = (host: string): string | null => /^(?:unix|npipe):\/\/(.*)$/.exec(host)?.[1] ?? null;

/** The connection options for dockerode, which would fill in missing ones from the environment. */
export function connectionTo({ host, certificates }: EngineAddress): DockerOptions {
  const socketPath = pathOf(host);
  if (socketPath !== null) return { socketPath, host: undefined };
  const { hostname, port } = new URL(host.includes('://') ? host : `tcp://${host}`);
  const endpoint = { host: hostname, port: port === '' ? 2375 : port };
  if (certificates === null) return { ...endpoint, protocol: 'http' };
  const files = ['ca.pem', 'cert.pem', 'key.pem'].map((name) => join(certificates, name));
  const [ca, cert, key] = files.map((file) => (existsSync(file) ? readFileSync(file) : undefined));
  return { ...endpoint, protocol: 'https', ca, cert, key };
}

/** The environment variables that point other programs at this engine. */
export const variablesFor = ({ host, certificates }: EngineAddress): Environment => ({
  DOCKER_HOST: host,
  ...(certificates === null ? {} : { DOCKER_CERT_PATH: certificates, DOCKER_TLS_VERIFY: '1' }),
});
