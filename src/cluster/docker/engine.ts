/** Connects to the Docker engine, detects its kind, and turns its errors into one-line messages. */

import { arch, platform } from 'node:os';

import Docker from 'dockerode';

import { messageOf, RunError, UsageError } from '../../core/errors.ts';
import { within } from '../settled.ts';
import { connectionTo, engineAddress, type EngineAddress } from './engine-address.ts';

/** A running engine, as it describes itself. `probe.ts` finds out what it can do. */
export interface Engine {
  readonly docker: Docker;
  readonly address: EngineAddress;
  readonly isRootless: boolean;
  readonly isPodman: boolean;
  /** This machine's binaries can run in the engine's containers. */
  readonly runsOurPrograms: boolean;
}

const answersWithinMs = 5_000;

/** The relevant fields of `docker info`. */
export interface EngineInfo {
  readonly OSType?: string;
  readonly Architecture?: string;
  readonly SecurityOptions?: readonly string[];
  /** Only Podman reports this. */
  readonly BuildahVersion?: string;
}

/** Derives the engine's traits from `info` and the local machine. */
export function engineTraits(
  info: EngineInfo,
  machine: { readonly platform: string; readonly architecture: string },
): Omit<Engine, 'docker' | 'address'> {
  const names: Readonly<Record<string, string>> = { x86_64: 'x64', aarch64: 'arm64', amd64: 'x64' };
  const linux = machine.platform === 'linux';
  const engineArchitecture = info.Architecture ?? '';
  const runsOurPrograms = linux && (names[engineArchitecture] ?? engineArchitecture) === machine.architecture;
  return {
    isRootless: info.SecurityOptions?.some((option) => option.includes('rootless')) === true,
    isPodman: info.BuildahVersion !== undefined,
    runsOurPrograms,
  };
}

/**
 * Connects to the engine. Throws a RunError with advice if none is running or it can't be used. With `isBrief`, every
 * request times out after a few seconds, which is enough for queries but not for running containers.
 */
export async function openEngine({ isBrief = false } = {}): Promise<Engine> {
  const address = engineAddress(process.env);
  const name = address.from === null ? address.host : `${address.host} (${address.from})`;
  if (address.isRemote) {
    throw new RunError(
      `can't use the Docker engine at ${name}: its containers run on another machine; DOCKER_HOST can name one here`,
    );
  }
  let info: EngineInfo;
  let docker: Docker;
  const request = new AbortController();
  try {
    const connection = { ...connectionTo(address), ...(isBrief && { timeout: answersWithinMs + 500 }) };
    docker = new Docker({ ...connection, ...(await apiVersionOf(new Docker(connection), request.signal)) });
    info = await withinSeconds((docker.info.bind(docker) as Abortable<EngineInfo>)({ abortSignal: request.signal }));
  } catch (error) {
    // The request would otherwise keep this process alive.
    request.abort();
    throw new RunError(whyNoEngine(name, error), { cause: error });
  }
  if (info.OSType !== 'linux') {
    throw new RunError(`the Docker engine at ${name} runs ${info.OSType ?? 'unknown'} containers; switch it to Linux`);
  }
  return { docker, address, ...engineTraits(info, { platform: platform(), architecture: arch() }) };
}

/** The types of dockerode lack these options. */
type Abortable<Result> = (options: { abortSignal: AbortSignal }) => Promise<Result>;

/** The engine's own version of the API. Docker has deprecated requests without one, except this one. */
async function apiVersionOf(docker: Docker, abortSignal: AbortSignal): Promise<{ readonly version?: string }> {
  const ask = docker.version.bind(docker) as Abortable<{ readonly ApiVersion?: string }>;
  const { ApiVersion } = await withinSeconds(ask({ abortSignal }));
  return ApiVersion === undefined ? {} : { version: `v${ApiVersion}` };
}

/** Waits for a response of the engine, with a timeout. */
export const withinSeconds = <T>(response: Promise<T>): Promise<T> =>
  within(answersWithinMs, response, `it did not answer within ${answersWithinMs / 1000} s`);

/** Explains why the engine at `address` can't be reached, and what to do about it. */
export function whyNoEngine(location: string, error: unknown): string {
  switch ((error as NodeJS.ErrnoException).code) {
    case 'ENOENT':
    case 'ECONNREFUSED':
      return `no Docker engine answers at ${location}: start it, or name another with DOCKER_HOST`;
    case 'EACCES':
    case 'EPERM':
      return `no permission for the Docker engine at ${location}: add yourself to the group docker (sudo usermod -aG docker "$USER") and log in again`;
    default:
      return `the Docker engine at ${location} can't be used: ${engineMessageOf(error)}`;
  }
}

/** The HTTP status of an error response from the engine; null for other errors. */
export function statusOf(error: unknown): number | null {
  const status = (error as { readonly statusCode?: unknown } | null)?.statusCode;
  return typeof status === 'number' ? status : null;
}

/** The engine's error message, without the HTTP details. */
export function engineMessageOf(error: unknown): string {
  const json = (error as { readonly json?: { readonly message?: unknown } } | null)?.json;
  const text = typeof json?.message === 'string' ? json.message : messageOf(error);
  return text.replaceAll(/\s+/g, ' ').trim();
}

/** Awaits a request to the engine, and turns its failure into the RunError `docker: what: message`. */
export async function engineDoes<T>(what: string, work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    if (error instanceof RunError || error instanceof UsageError) throw error;
    throw new RunError(`docker: ${what}: ${engineMessageOf(error)}`);
  }
}

/**
 * Awaits a request to the engine. False if it fails with one of these HTTP statuses, which mean that there was nothing
 * to do.
 */
export async function unlessStatus(statuses: readonly number[], work: Promise<unknown>): Promise<boolean> {
  try {
    await work;
    return true;
  } catch (error) {
    if (!statuses.includes(statusOf(error) ?? 0)) throw error;
    return false;
  }
}
