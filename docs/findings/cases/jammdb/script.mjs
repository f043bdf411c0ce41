// jammdb 0.11.0. Mended in: none.
// Watches the system calls of a commit. If no sync precedes its last write, a power cut may keep only that write.
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { newFolder, start, watched } from '../programs.mjs';
import { verdict } from '../servers.mjs';

execFileSync('cargo', ['build', '--quiet', '--locked'], { cwd: import.meta.dirname, stdio: 'inherit' });
const [program, folder] = [`${import.meta.dirname}/target/debug/registers`, newFolder()];
const path = `${folder}/registers.db`;
const { command, calls } = watched([program]);
const before = await start(command, folder);
await before.write('key', 1);
const [disk, earlier] = [readFileSync(path), calls('registers.db').length];
await before.write('key', 2);
const commit = calls('registers.db').slice(earlier);
await before.kill();

// The last write is that of a meta page, which is one of the first two.
const isOrdered = commit.slice(0, -1).includes('fsync');
if (!isOrdered) {
  readFileSync(path).copy(disk, 0, 0, 2 * 4096);
  writeFileSync(path, disk);
}
const after = await start([program], folder);
const value = after.error ?? (await after.read('key'));
verdict(!['1', '2'].includes(value), `a commit calls ${commit}; a power cut inside it leaves "${value}"`);
process.exit();
