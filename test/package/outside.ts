import { join } from 'node:path';
import { execa } from 'execa';

/** Runs command lines in `directory` as somebody does who has no checkout; what each printed when it ends well. `first` is in front in PATH. */
export function outside(
  directory: string,
  ...first: readonly string[]
): (program: string, ...words: readonly string[]) => Promise<string> {
  // Without what npm and Vitest have set for this checkout.
  const PATH = (process.env['PATH'] ?? '').split(':').filter((one) => !one.includes('node_modules'));
  // Without these, npm may not reach its registry.
  const network = Object.entries(process.env).filter(([name]) =>
    /^(NODE_EXTRA_CA_CERTS|(https?|no)_proxy)$/i.test(name),
  );
  const env = {
    ...Object.fromEntries(network),
    PATH: [...first, ...PATH].join(':'),
    HOME: process.env['HOME'] ?? '',
    NO_COLOR: '1',
  };
  return async (program, ...words) =>
    (await execa(program, words, { cwd: directory, env, extendEnv: false, all: true })).all;
}

/** Installs a package by itself below `folder`, and returns what to put in PATH for its programs. null installs nothing. */
export async function installTool(folder: string, specifier: string | null): Promise<readonly string[]> {
  if (specifier === null) return [];
  const prefix = join(folder, specifier.replaceAll(/\W/g, '-'));
  await outside(folder)('npm', 'install', '--prefix', prefix, '--prefer-offline', '--no-audit', specifier);
  return [join(prefix, 'node_modules/.bin')];
}
