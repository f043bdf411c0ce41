// proper-lockfile 4.1.2. Mended in: none.
// Anna and Ben find the same stale lock. Anna is held up before she removes it.
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { lock } from 'proper-lockfile';
import { verdict } from '../servers.mjs';

const folder = fs.mkdtempSync(join(tmpdir(), 'lockfile-'));
const file = join(folder, 'file');
fs.writeFileSync(file, '');
// Its holder died long ago.
fs.mkdirSync(`${file}.lock`);
fs.utimesSync(`${file}.lock`, 0, 0);

const [isAboutToRemove, mayGoOn] = [Promise.withResolvers(), Promise.withResolvers()];
const rmdir = (...given) => (isAboutToRemove.resolve(), mayGoOn.promise.then(() => fs.rmdir(...given)));
const has = (options) =>
  lock(file, options).then(
    () => true,
    () => false,
  );

const anna = has({ fs: { ...fs, rmdir } });
await Promise.race([isAboutToRemove.promise, anna]);
const ben = await has({});
mayGoOn.resolve();
verdict((await anna) && ben, `Anna has the lock: ${await anna}; Ben has the lock: ${ben}`);
fs.rmSync(folder, { recursive: true });
process.exit();
