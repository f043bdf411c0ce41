/** The version and location of the Clew package. */

import { fileURLToPath } from 'node:url';

/** An import would also load node:fs/promises, at every start of the command line. */
const { readFileSync } = process.getBuiltinModule('node:fs');

/** Whether Clew runs from its sources, as in a checkout. The installed package has only the build. */
export const isCheckout = import.meta.url.endsWith('.ts');

/** The folder of package.json, with a slash at its end. */
export const packageRoot = fileURLToPath(new URL(isCheckout ? '../..' : '../../..', import.meta.url));

/** The path of another module, as seen from the module at `url`: `./agent`. Both are source, or both are built. */
export const modulePath = (url: string, name: string): string =>
  fileURLToPath(new URL(`${name}${isCheckout ? '.ts' : '.js'}`, url));

export function packageVersion(): string {
  return (JSON.parse(readFileSync(`${packageRoot}package.json`, 'utf8')) as { readonly version: string }).version;
}
