/** etcd's watches through its own library for Go, which reconnects and resumes them. */

import { clientProgram, defineSystem } from 'clew/system';
import { system as etcd } from '../etcd.ts';

export const system = defineSystem({
  ...etcd,
  name: 'etcd-feed-go',
  workloads: ['feed'],
  feed: { futureStarts: true },
  client: clientProgram({ command: ['go', 'run', '-buildvcs=false', '.'], cwd: `${import.meta.dirname}/go-feed` }),
});
