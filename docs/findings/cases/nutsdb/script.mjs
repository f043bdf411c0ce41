// nutsdb 1.1.0. Mended in: none.
// Watches which files a commit syncs, and then discards what was not synced, as a power cut may.
import { truncateSync } from 'node:fs';
import { buildGo, newFolder, start, watched } from '../programs.mjs';
import { verdict } from '../servers.mjs';

const [program, folder] = [buildGo(import.meta.dirname), newFolder()];
const { command, calls } = watched([program]);
const before = await start(command, folder);
await before.write('ada', 'hers');
const [data, buckets] = [calls('0.dat').join(), calls('bucket.Meta').join()];
await before.kill();

if (!buckets.includes('sync')) truncateSync(`${folder}/tenants/bucket.Meta`);
const after = await start([program], folder);
const value = await after.read('ada');
verdict(value !== 'hers', `0.dat got ${data} and bucket.Meta got ${buckets}; a power cut leaves "${value}"`);
process.exit();
