/**
 * Stands in the simulation for an installed PostgreSQL that runs beside it, and passes messages between its clients and the server.
 *
 *     node lockstep.ts TEMPLATE PROGRAM [name=value …]
 *
 * TEMPLATE is a new database, PROGRAM the server. After them come parameters of the server.
 */

import { createRequire } from 'node:module';
import { createServer, type Socket } from 'node:net';
import { besideName, type Beside, type Told } from '../../lockstep/beside.ts';
import { SimulatedLog } from './log.ts';
import { readGreeting } from './messages.ts';
import { Waits } from './waits.ts';

const server = createRequire(import.meta.url)(besideName) as Beside;
const [template = '', program = '', ...parameters] = process.argv.slice(2);

const sockets = new Map<number, Socket>();
/** Clients have numbers from 2 on. */
let count = 1;
let timer: NodeJS.Timeout | undefined;

const log = await SimulatedLog.open();

function take({ done, restsMs, written }: Told): void {
  log.grow(written);
  clearTimeout(timer);
  if (restsMs !== null) timer = setTimeout(() => take(server.pass()), Math.ceil(restsMs));
  for (const one of done) {
    switch (one.what) {
      case 'output':
        waits.answers(one.client, one.bytes);
        sockets.get(one.client)?.write(one.bytes);
        break;
      case 'closed':
        waits.left(one.client);
        sockets.get(one.client)?.end();
        sockets.delete(one.client);
        break;
      case 'syncs':
        void log.sync().then((errno) => take(server.synced(one.process, errno)));
        break;
      case 'logs':
        process.stderr.write(one.text);
        break;
      case 'ended':
        process.exit(1);
    }
  }
}

const waits = new Waits(server, count, take);
// The library waits for the simulated disk in this one way to sync.
const settings = [...parameters, 'wal_sync_method=fdatasync'].flatMap((one) => ['-c', one]);
take(server.start(template, [program, '-D', '.', ...settings], log.kept));
createServer((socket) => {
  const client = ++count;
  /** Until it has said who it is. */
  let first: Buffer | null = Buffer.alloc(0);
  const hear = (chunk: Buffer): void => {
    if (first === null) {
      waits.hears(client, chunk);
      const told = server.data(client, chunk);
      take(told);
      // It waits for the disk, or perhaps for somebody.
      const goesOn = told.done.some((one) => one.what === 'syncs' || ('client' in one && one.client === client));
      if (!goesOn) for (const line of waits.news()) process.stdout.write(line);
      return;
    }
    first = Buffer.concat([first, chunk]);
    const found = readGreeting(first);
    if (found === null) return;
    if (found.kind === 'encryption') {
      // TLS encrypts nothing here: the same connection goes on.
      first = first.subarray(found.length);
      socket.write(found.isTls ? 'S' : 'N');
      return;
    }
    const all = first;
    first = null;
    take(server.open(client));
    hear(all);
  };
  sockets.set(client, socket);
  socket.setNoDelay(true);
  socket.on('error', () => undefined);
  socket.on('close', () => {
    if (sockets.delete(client) && first === null) take(server.close(client));
  });
  socket.on('data', hear);
}).listen(5432);
