import Queue from 'bee-queue';

export async function start({ needs, done }) {
  const queue = new Queue('jobs', { redis: needs.redis });
  queue.on('error', (error) => console.error(error.message));
  queue.process((job) => done(job.data.id));
  queue.checkStalledJobs(5000, (error) => error && console.error(error.message));
  await queue.ready();
  return { add: (id) => queue.createJob({ id }).save() };
}
