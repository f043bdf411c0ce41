/** Lets a preloaded module observe any checkout of Clew. */

import { registerHooks } from 'node:module';

/** Appends `code` to the module whose URL ends with `path`. It can use the exports of `counterUrl` as `counter`. */
export function extendModules(
  counterUrl: string,
  additions: readonly { readonly path: string; readonly code: string }[],
): void {
  registerHooks({
    load(url, context, next) {
      const loaded = next(url, context);
      const addition = additions.find(({ path }) => url.endsWith(path));
      if (addition === undefined) return loaded;
      const source = typeof loaded.source === 'string' ? loaded.source : new TextDecoder().decode(loaded.source);
      return {
        ...loaded,
        source: `${source}\nimport * as counter from ${JSON.stringify(counterUrl)};\n${addition.code}`,
      };
    },
  });
}
