/**
 * Records each scenario that a campaign has played to its end, without extra steps and conditions. Its threads preload it as
 * `scenario-counter.ts?log=FILE`, so checkouts from 0.6.0 on are counted in the same way.
 */

import { appendFileSync } from 'node:fs';
import type { playComposed } from '../../nemesis/scenarios/compose.ts';
import { extendModules } from './extend-modules.ts';

const log = new URL(import.meta.url).searchParams.get('log') ?? '';

export const countPlays =
  (original: typeof playComposed): typeof playComposed =>
  (context, name, options) => {
    const played = original(context, name, options);
    const record = (result: unknown): void => {
      // False: it has waited for a site in vain.
      if (result !== false && !context.wait.isOver()) appendFileSync(log, `${JSON.stringify(name)}\n`);
    };
    played.then(record, () => undefined);
    return played;
  };

extendModules(import.meta.url, [
  { path: '/nemesis/scenarios/compose.ts', code: 'playComposed = counter.countPlays(playComposed);' },
]);
