// steno 4.0.2, which writes the files of lowdb 7.0.1. Mended in: none.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as turn } from 'node:timers/promises';
import { Writer } from 'steno';
import { verdict } from '../servers.mjs';

const folder = mkdtempSync(join(tmpdir(), 'steno-'));
const path = join(folder, 'file');
const file = new Writer(path);

let [isFirstDone, later] = [false, 0];
const first = file.write('first').then(() => (isFirstDone = true));
while (later < 1000 && !isFirstDone) {
  file.write('later').then(() => later++);
  await turn();
}
verdict(!isFirstDone, `${later} later writes are acknowledged, and the first is ${isFirstDone ? 'too' : 'not'}`);
await first;

// writeFile refuses an object. A full disk would do the same.
const [good] = await Promise.allSettled([file.write('good'), file.write({})]);
verdict(good.status === 'rejected', `the file holds "${readFileSync(path, 'utf8')}", and that write is ${good.status}`);
rmSync(folder, { recursive: true });
