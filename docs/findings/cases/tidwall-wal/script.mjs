// tidwall/wal 1.2.1. Mended in: none.
// Cuts the last byte off the log, as a power cut between the last write and its sync may.
import { statSync, truncateSync } from 'node:fs';
import { buildGo, newFolder, start } from '../programs.mjs';
import { verdict } from '../servers.mjs';

const [program, folder] = [buildGo(import.meta.dirname), newFolder()];
const path = `${folder}/data/00000000000000000001`;
const before = await start([program], folder);
await before.write('key', 1);
await before.write('key', 2);
await before.kill();

truncateSync(path, statSync(path).size - 1);
const after = await start([program], folder);
const value = after.error ?? (await after.read('key'));
verdict(value !== '1', `a log with one whole entry and one torn entry gives "${value}"`);
process.exit();
