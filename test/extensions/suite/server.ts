import { fileURLToPath } from 'node:url';
import { Refused, type ServerDefinition, type ServerNode } from 'clew/system';

export async function ask<Result>({ host }: ServerNode, ...row: readonly unknown[]): Promise<Result> {
  const response = await fetch(`http://${host}/${encodeURIComponent(JSON.stringify(row))}`).catch((error: unknown) => {
    throw (error as { cause?: { code?: string } }).cause?.code === 'ECONNREFUSED' ? new Refused('down') : error;
  });
  const result = await response.json();
  if (result === 'refused') throw new Refused('unavailable');
  return result as Result;
}

export const server = {
  name: 'lists',
  sizes: [1],
  recoversWithinS: 2,
  settlesWithinS: 4,
  settingNames: ['bug'],
  port: 80,
  run: ({ directory, settings }) => ({
    command: ['node', fileURLToPath(new URL('server.mjs', import.meta.url))],
    env: { FILE: `${directory}/rows`, BUG: typeof settings['bug'] === 'string' ? settings['bug'] : '' },
  }),
} satisfies Partial<ServerDefinition>;
