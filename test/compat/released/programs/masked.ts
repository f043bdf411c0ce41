/** A run of 0.12.0 records where its secrets are, so an archive masks them without that run's environment. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';

const password = 'made-up-7Kq2Vx9mTz4R';
assert.match(readFileSync('data/masked/store/stale/n1.log.txt', 'utf8'), new RegExp(`starting with ${password}`));

execFileSync('node_modules/.bin/clew', ['archive', 'data/masked/store', '--output', 'masked.tar.gz']);
const archived = gunzipSync(readFileSync('masked.tar.gz')).toString();
assert.match(archived, /starting with \*+/);
assert.ok(!archived.includes(password));
