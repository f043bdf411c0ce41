// jammdb 0.11.0. Mended in: none.
// Needs Rust, strace, and root for a loop device. `--control` lets the commit finish before the power cut.
import { buildRust, newDisk, start } from '../programs.mjs';
import { until, verdict } from '../servers.mjs';

const program = buildRust('jammdb', 'registers');
const disk = newDisk();
const slowSyncs = ['strace', '-f', '-qq', '-e', 'trace=fsync', '-e', 'inject=fsync:delay_enter=2s'];
const before = await start([...slowSyncs, program], disk.folder);
await before.write('key', 1);

const commit = before.write('key', 2).catch(() => {});
await until(async () => (await before.read('key')) === '2');
if (process.argv.includes('--control')) await commit;
await before.kill();
disk.cutPower();

const after = await start([program], disk.folder);
const value = after.error ?? (await after.read('key'));
verdict(value !== '2', `a transaction read 2; after a power cut the database has ${value}`);
process.exit();
