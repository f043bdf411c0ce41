// Uses what the test has added to Node.js. Without USE, it only imports, lists and copies it.
/* oxlint-disable no-undef -- The test adds these globals. */
import * as names from 'node:util';
import { laterClock } from 'node:util';
import fs from 'node:fs';
import os from 'node:os';
import stream from 'node:stream';
import threads from 'node:worker_threads';

const uses = {
  laterNow: () => laterNow(),
  'Later.now': () => Later.now(),
  'Later.began': () => Later.began,
  'Temporal.Now.later': () => Temporal.Now.later(),
  'SubtleCrypto.prototype.later': () => crypto.subtle.later(),
  'util.laterClock': () => new laterClock(),
  'os.laterTime': () => os.laterTime + 1,
  'stream.later': () => stream.later(),
  'fs/promises.later': () => fs.promises.later(),
  'worker_threads.later.now': () => threads.later.now(),
  'process.later': () => process.later(),
};
if (process.env.USE !== undefined) await uses[process.env.USE]();
else {
  for (const module of [names, names.default, fs.promises, os, stream, threads, process]) Object.entries({ ...module });
  console.log(typeof laterNow, typeof names.promisify(laterClock), packageState.count);
  console.log(JSON.stringify(Object.keys(uses)));
}
