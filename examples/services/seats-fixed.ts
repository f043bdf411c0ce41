/** The fixed service: requests for the same show run one at a time. */

import { randomUUID } from 'node:crypto';
import { open, readFile, rename } from 'node:fs/promises';
import express from 'express';

type Bookings = Readonly<Record<string, { readonly seat: string; readonly person: string }>>;

async function load(show: string): Promise<Bookings> {
  try {
    return JSON.parse(await readFile(`${show}.json`, 'utf8')) as Bookings;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return {};
    throw error;
  }
}

async function save(show: string, bookings: Bookings): Promise<void> {
  const name = `${show}.${randomUUID()}.tmp`;
  const file = await open(name, 'w');
  await file.writeFile(JSON.stringify(bookings));
  await file.sync();
  await file.close();
  await rename(name, `${show}.json`);
  await syncFolder();
}

async function syncFolder(): Promise<void> {
  const folder = await open('.');
  await folder.sync();
  await folder.close();
}

/** The last queued request of each show. */
const last = new Map<string, Promise<void>>();

const inTurn = (show: string, work: () => Promise<void>): Promise<void> => {
  const done = (last.get(show) ?? Promise.resolve()).then(work, work);
  last.set(show, done);
  return done;
};

const app = express();
app.use(express.json());

app.post('/shows/:show/bookings', ({ params: { show }, body }, response) =>
  inTurn(show, async () => {
    const { seat, person } = body as { seat: string; person: string };
    const bookings = await load(show);
    if (Object.values(bookings).some((booking) => booking.seat === seat)) {
      response.status(409).json('taken');
      return;
    }
    const id = randomUUID().slice(0, 8);
    await save(show, { ...bookings, [id]: { seat, person } });
    response.status(201).json(id);
  }),
);

app.delete('/shows/:show/bookings/:id', ({ params: { show, id } }, response) =>
  inTurn(show, async () => {
    const { [id]: booking, ...others } = await load(show);
    if (booking === undefined) {
      response.status(404).json('no such booking');
      return;
    }
    await save(show, others);
    response.json(null);
  }),
);

app.get('/shows/:show/left', ({ params: { show } }, response) =>
  inTurn(show, async () => {
    response.json(3 - Object.keys(await load(show)).length);
  }),
);

// An earlier process may have been killed between a rename and its sync. What this one reads must not be lost later.
await syncFolder();
app.listen(8080);
