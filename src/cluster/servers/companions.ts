/** Starts the companions: sidecar processes next to servers, which ping each other (see `companion.ts`). */

import { RunError } from '../../core/errors.ts';
import { modulePath } from '../../core/package.ts';
import { bundleHost, type Bundle } from '../protocol-host/bundle.ts';
import { newKeys } from '../protocol-host/keys.ts';
import { untilAnswers } from '../host-client.ts';
import type { ProgramListener } from '../machines/platform.ts';
import { hostConfig, type HostPlace } from '../machines/protocol-hosts.ts';
import { parseNodeLog, wordsOf } from '../node-log.ts';
import { pingPort } from '../traffic.ts';

/** They compete for the CPU with the client process, and with other runs. */
const startsWithinMs = 60_000;

export const companionProgram = (): Promise<Bundle> => bundleHost(modulePath(import.meta.url, './companion'));

export interface CompanionPlace extends HostPlace {
  runScript(script: string, env: Readonly<Record<string, string>>, listener: ProgramListener): Promise<void>;
}

/** Resolves when all companions respond. Linux may give their port to an outgoing connection, so they start first. */
export async function startCompanions(places: readonly CompanionPlace[], { path }: Bundle): Promise<void> {
  const keys = newKeys(places.map(({ name }) => name));
  await Promise.all(
    places.map(async (place) => {
      const own = { keys: keys.of(place.name), mutant: null, traitor: null, settings: {} };
      const env = { CLEW_NODE: JSON.stringify(hostConfig(place, places, pingPort, own)) };
      let lastLine = '';
      const exited = new AbortController();
      await place.runScript(path, env, {
        line: (text) => (lastLine = wordsOf(parseNodeLog(place.name, text))),
        exit: (how) => exited.abort(how),
      });
      if (await untilAnswers(place.door.outside, startsWithinMs, exited.signal)) return;
      const what = exited.signal.aborted ? `ended with ${String(exited.signal.reason)}` : 'did not start in time';
      throw new RunError(`the companion of ${place.name} ${what}${lastLine === '' ? '' : `: ${lastLine}`}`);
    }),
  );
}
