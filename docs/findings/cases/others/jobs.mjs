const log = (error) => console.error(error.message);

const libraries = {
  async bullmq({ needs: { redis: connection }, done }) {
    const { Queue, Worker } = await import('bullmq');
    new Worker('jobs', (job) => done(job.data.id), { connection }).on('error', log);
    const queue = new Queue('jobs', { connection }).on('error', log);
    return { add: (id) => queue.add('job', { id }) };
  },
  async bull({ needs: { redis }, done }) {
    const { default: Queue } = await import('bull');
    const queue = new Queue('jobs', { redis }).on('error', log);
    queue.process((job) => done(job.data.id)).catch(log);
    return { add: (id) => queue.add({ id }) };
  },
};

export const start = (context) => libraries[context.settings.library ?? 'bullmq'](context);
