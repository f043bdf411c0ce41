// h2-mvstore 2.5.252. Mended in: none.
// Kills the process after the first commit that reuses space in the file. It changes no file and no option.
import { setTimeout as sleep } from 'node:timers/promises';
import { buildJava, newFolder, start } from '../programs.mjs';
import { java } from '../registers/registers.mjs';
import { verdict } from '../servers.mjs';

buildJava();
const [{ command }, folder] = [java('MvStoreServer'), newFolder()];
const before = await start(command, folder);
for (let value = 1; value <= 10; value++) await before.write('key', value);
// Old chunks are kept for 45 s.
await sleep(46_000);
await before.write('key', 11);
await before.kill();

const value = await (await start(command, folder)).read('key');
verdict(value !== '11', `11 was committed and synced; after a kill the store has ${value}`);
process.exit();
