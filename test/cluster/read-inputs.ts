/** Reads each compose file or image archive of its arguments, and prints the errors and its peak memory. */

import { readFile } from 'node:fs/promises';
import { loadImage } from '../../src/cluster/images/load.ts';
import { readProject } from '../../src/cluster/servers/compose/read.ts';
import { messageOf } from '../../src/core/errors.ts';

const errors: (string | null)[] = [];
for (const path of process.argv.slice(2)) {
  process.env['CLEW_IMAGES'] = path;
  const reading = path.endsWith('.tar')
    ? loadImage('app', () => undefined)
    : readProject(() => readFile(path, 'utf8'), path);
  errors.push(await reading.then(() => null, messageOf));
}
// On Linux, `maxRSS` includes the memory of the parent at the time of the fork.
const status = await readFile('/proc/self/status', 'latin1').catch(() => '');
const maxRSS = Number(/^VmHWM:\s*(\d+)/m.exec(status)?.[1] ?? process.resourceUsage().maxRSS);
process.stdout.write(JSON.stringify({ errors, megabytes: maxRSS / 1024 }));
