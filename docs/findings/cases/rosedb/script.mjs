// rosedb 2.4.0. Mended in: none.
// Counts the syncs of a database with `Sync: true`, and then discards what was not synced, as a power cut may.
import { statSync, truncateSync } from 'node:fs';
import { buildGo, newFolder, start, watched } from '../programs.mjs';
import { verdict } from '../servers.mjs';

const [program, folder, file] = [buildGo(import.meta.dirname), newFolder(), 'data/000000001.SEG'];
const { command, calls } = watched([program]);
const before = await start(command, folder);
for (let value = 1; value <= 100; value++) await before.write('key', value);
const syncs = calls(file).filter((call) => call.includes('sync')).length;
const writes = calls(file).length - syncs;
await before.kill();

if (syncs === 0) truncateSync(`${folder}/${file}`);
const after = await start([program], folder);
const value = await after.read('key');
verdict(
  writes > 0 && value !== '100',
  `100 puts made ${writes} writes and ${syncs} syncs; a power cut leaves "${value}"`,
);

// A power cut may also keep a part of the last write. The end of a record is cut off here.
await after.write('key', 1);
await after.write('key', 2);
await after.kill();
truncateSync(`${folder}/${file}`, statSync(`${folder}/${file}`).size - 1);
const { error } = await start([program], folder);
verdict(error !== null, `a database with a torn last record ${error === null ? 'opens' : `does not open: ${error}`}`);
process.exit();
