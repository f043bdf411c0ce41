// pogreb 0.10.2. Mended in: none.
// Cuts the last byte off the log, as a power cut between the last write and its sync may. `--control` leaves that out.
import { statSync, truncateSync } from 'node:fs';
import { buildGo, newFolder, start } from '../programs.mjs';
import { verdict } from '../servers.mjs';

const program = buildGo(import.meta.dirname);
const folder = newFolder();
const log = `${folder}/data/00000-1.psg`;
const first = await start([program], folder);
await first.write('key', 1);
await first.write('key', 2);
await first.kill();
if (!process.argv.includes('--control')) truncateSync(log, statSync(log).size - 1);

const recovered = await start([program], folder);
for (let value = 3; value <= 100; value++) await recovered.write('key', value);
await recovered.kill();

const value = await (await start([program], folder)).read('key');
verdict(value !== '100', `3 to 100 were written and synced after a recovery; a kill leaves "${value}"`);
process.exit();
