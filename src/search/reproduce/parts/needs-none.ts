/** For a library that needs no server. */

import type { NodeContext } from './supplied.ts';

export async function needsOf(): Promise<NodeContext['needs']> {
  return {};
}
