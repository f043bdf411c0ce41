import { lock } from 'proper-lockfile';

export async function start({ directory, leaseMs }) {
  return {
    async hold(work) {
      let isHeld = true;
      const retries = { retries: 100, minTimeout: 50, maxTimeout: 50 };
      const release = await lock(`${directory}/file`, {
        stale: leaseMs,
        retries,
        realpath: false,
        onCompromised: () => (isHeld = false),
      });
      await work(() => isHeld);
      await release();
    },
  };
}
