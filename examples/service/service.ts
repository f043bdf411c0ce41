/**
 * Seat bookings for shows, stored in files. `POST /shows/hamlet/bookings` with `{ "seat": "A1", "person": "anna" }`
 * returns an id, `DELETE /shows/hamlet/bookings/ID` cancels, and `GET /shows/hamlet/free` counts the free seats. An
 * ordinary service, which knows nothing of Clew.
 */

import { randomUUID } from 'node:crypto';
import { open, readFile, rename } from 'node:fs/promises';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { json } from 'node:stream/consumers';

interface Booking {
  readonly seat: string;
  readonly person: string;
}
type Bookings = Readonly<Record<string, Booking>>;

const seats = 3;

const load = async (show: string): Promise<Bookings> =>
  JSON.parse(await readFile(`${show}.json`, 'utf8').catch(() => '{}')) as Bookings;

/** Saves durably, so that an acknowledged booking survives a power failure. */
async function save(show: string, bookings: Bookings): Promise<void> {
  const name = `${show}.${randomUUID()}.new`;
  const draft = await open(name, 'w');
  await draft.writeFile(JSON.stringify(bookings));
  await draft.sync();
  await draft.close();
  await rename(name, `${show}.json`);
  await syncFolder();
}

async function syncFolder(): Promise<void> {
  const folder = await open('.');
  await folder.sync();
  await folder.close();
}

/** A response's status and body. */
type Answer = readonly [status: number, body: unknown];

async function book(show: string, { seat, person }: Booking): Promise<Answer> {
  const bookings = await load(show);
  if (Object.values(bookings).some((booking) => booking.seat === seat)) return [409, 'taken'];
  const id = randomUUID().slice(0, 8);
  await save(show, { ...bookings, [id]: { seat, person } });
  return [201, id];
}

async function cancel(show: string, id: string): Promise<Answer> {
  const { [id]: booking, ...others } = await load(show);
  if (booking === undefined) return [404, 'no such booking'];
  await save(show, others);
  return [200, null];
}

let last: Promise<unknown> = Promise.resolve();

/** Serializes requests: two concurrent ones could both find the seat free. */
function inTurn(work: () => Promise<Answer>): Promise<Answer> {
  const done = last.then(work);
  last = done.catch(() => undefined);
  return done;
}

async function answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
  const [, , show = '', what, id = ''] = (request.url ?? '').split('/');
  const body = request.method === 'POST' ? ((await json(request)) as Booking) : null;
  const [status, result] = await inTurn(async () => {
    if (what === 'free') return [200, seats - Object.keys(await load(show)).length];
    return body === null ? cancel(show, id) : book(show, body);
  });
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(result));
}

// An earlier process may have been killed between a rename and its sync. What this one reads must not be lost later.
await syncFolder();
createServer((request, response) => void answer(request, response)).listen(8080);
