import { run } from 'graphile-worker';

export async function start({ needs: { db }, done }) {
  const runner = await run({
    connectionString: `postgres://postgres@${db.host}:${db.port}/postgres`,
    concurrency: 4,
    taskList: { thumbnail: ({ id }) => done(id) },
  });
  return { add: (id) => runner.addJob('thumbnail', { id }) };
}
