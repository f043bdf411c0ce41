/** A tool that takes a backup of the host in its argument, and fails if that is incomplete. */

import { link } from './link.ts';

const { call, close } = link(process.argv[2] ?? '', 2000);
const keys = await call<number>({ f: 'count' });
const isComplete = (await call<unknown[]>({ f: 'backup' })).length >= keys;
close();
process.stdout.write(isComplete ? 'ok\n' : 'the backup lacks keys\n');
process.exitCode = isComplete ? 0 : 1;
