import { defineSystem, Refused } from 'clew/system';
import { put, withConnection } from './client.mjs';

const port = 11300;

async function enqueue({ send }, tube, item) {
  await send(`use ${tube}`);
  const reply = await send(put(item));
  if (!reply.startsWith('INSERTED')) throw new Error(reply);
}

async function isEmpty({ send, readLine }, tube) {
  let jobs = 0;
  for (let line = await send(`stats-tube ${tube}`); line !== ''; line = await readLine())
    jobs += Number(/^current-jobs-(?:ready|reserved): (\d+)/.exec(line)?.[1] ?? 0);
  return jobs === 0;
}

async function dequeue(connection, tube) {
  const { send, readLine } = connection;
  await send(`watch ${tube}`);
  const [status, id] = (await send('reserve-with-timeout 0')).split(' ');
  if (status === 'TIMED_OUT' && (await isEmpty(connection, tube))) return null;
  if (status !== 'RESERVED') throw new Error(status);
  const body = await readLine();
  // The job has been delivered, whatever becomes of this request.
  await send(`delete ${id}`).catch(() => {});
  // Damaged bytes are a wrong result, not a failed request.
  return /^\d+$/.test(body) ? Number(body) : body;
}

export const system = defineSystem({
  name: 'beanstalkd',
  workloads: ['at-least-once'],
  sizes: [1],
  port,
  // Each start allocates a log file, of 10 MB by default.
  run: ({ directory }) => ({ command: ['beanstalkd', '-b', directory, '-f', '0', '-s', '131072'] }),
  client: ({ host }) => ({
    enqueue: (tube, item) => withConnection({ host, port }, (connection) => enqueue(connection, tube, item)),
    dequeue: (tube) =>
      withConnection({ host, port }, (connection) => dequeue(connection, tube)).catch((error) => {
        // Without `delete`, the queue has to keep the job.
        throw new Refused(error.message);
      }),
  }),
});
