/** What the definitions share. `--set bug=true` switches a program's bug on. */

import { httpRequest, type ServerNode } from 'clew/system';
import { port, refusedStatus, type Configuration } from './http.ts';

/** The fields of a definition that start the program `name`. */
export const program = (name: string) => ({
  name,
  port,
  run({ settings, directory, index, nodes }: ServerNode) {
    const hosts = nodes.map(({ host }) => host);
    const configuration: Configuration = { hasBug: settings['bug'] === true, directory, index, hosts };
    return { command: ['node', `${import.meta.dirname}/${name}.ts`, JSON.stringify(configuration)] };
  },
});

export async function ask<Result>({ host }: ServerNode, path: string, json: object = {}): Promise<Result> {
  const response = await httpRequest(`http://${host}:${port}/${path}`, { json, refusedStatuses: [refusedStatus] });
  return response.json<Result>();
}
