/** Helper containers that end with this process: their program reads its stdin from this process, and exits at EOF. */

import { type Duplex, Transform } from 'node:stream';

import type Docker from 'dockerode';

import { duplexOf } from '../../core/duplex-of.ts';
import { confined } from './container.ts';
import { engineDoes } from './engine.ts';
import { unpack } from './output.ts';
import type { EngineRun } from './owner.ts';

/** Resolves to a stream to and from the program, once that has started. Its stderr is merged into the stream. */
export async function startHelper(
  { engine: { docker }, name: run, labels }: EngineRun,
  role: string,
  options: Docker.ContainerCreateOptions,
): Promise<Duplex> {
  const name = `${run}-${role}`;
  const container = await engineDoes(
    `creating the container ${name}`,
    docker.createContainer({
      ...options,
      name,
      Labels: { ...labels },
      OpenStdin: true,
      StdinOnce: true,
      HostConfig: {
        ...confined,
        AutoRemove: true,
        ...options.HostConfig,
      },
    }),
  );
  const stream = await engineDoes(`attaching to ${name}`, attach(docker, container.id));
  const texts = new Transform({
    transform(chunk: Buffer, _encoding, done) {
      read(chunk);
      done();
    },
  });
  const read = unpack((_number, data) => void texts.push(data));
  try {
    await engineDoes(`starting ${name}`, container.start() as Promise<unknown>);
  } catch (error) {
    stream.destroy();
    throw error;
  }
  return duplexOf(stream.pipe(texts), stream);
}

/** Like dockerode's `attach`, but without a request body, which Podman would pass on to the program. */
function attach({ modem }: Docker, id: string): Promise<Duplex> {
  const options = { stream: true, stdin: true, stdout: true, stderr: true };
  const request = { path: `/containers/${id}/attach?`, method: 'POST', options, file: Buffer.alloc(0) };
  return new Promise((resolve, reject) => {
    modem.dial({ ...request, isStream: true, hijack: true, statusCodes: { 200: true } }, (error, stream) => {
      if (error === null) resolve(stream as Duplex);
      else reject(error);
    });
  });
}
