// Files of the real machine that belong to nobody's program. FILE is the test's own.
import fs, { existsSync, readdirSync, readFileSync } from 'node:fs';
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { dirname } from 'node:path';

const { FILE } = process.env;
const fails = (action) => {
  try {
    console.log('found', action());
  } catch ({ code }) {
    console.log(code);
  }
};
console.log(existsSync(FILE));
fails(() => readFileSync(FILE, 'utf8'));
fails(() => readdirSync(dirname(FILE)));
fails(() => createRequire(import.meta.url)(FILE));
await import(FILE, { with: { type: 'json' } }).catch(({ code }) => console.log(code));

const { cp, open, opendir } = fs.promises;
const asked = [
  once(new fs.ReadStream.prototype.constructor(FILE), 'data'),
  new Promise((found, failed) => fs.readFile(FILE, (error, data) => (error ? failed(error) : found(data)))),
  ...[open(FILE), opendir(dirname(FILE)), cp(dirname(FILE), 'copy', { recursive: true })],
  Promise.try(fs.openAsBlob, FILE),
];
const answers = await Promise.all(
  asked.map((one) =>
    one.then(
      () => 'found',
      ({ code }) => code,
    ),
  ),
);
for (const answer of answers) console.log(answer);
