/** Transactions on real Kafka, with one broker whose requests to commit and abort are delayed. It needs root. */

import { describe, expect, it } from 'vitest';
import { readRun } from '../../../src/store/read.ts';
import { decided } from '../../servers/decided.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const storeDirectory = temporaryFolder('kafka');

async function resultsOf(retryEndTxn: boolean, seed: number) {
  const { runs } = await decided({
    system: `${import.meta.dirname}/../../servers/kafka-delayed-end.clew.ts`,
    cluster: 'netns',
    nodes: 1,
    concurrency: 8,
    settings: { controllers: 1, 'min.insync.replicas': 1, retryEndTxn },
    faults: ['none'],
    timeLimitS: 60,
    seed,
    storeDirectory,
  });
  return (await readRun(runs.at(-1)?.directory ?? '')).results;
}

describe.skipIf(process.getuid?.() !== 0 || process.env['KAFKA_HOME'] === undefined)(
  'a delayed commit or abort',
  () => {
    it('does no harm if the producer is replaced after a timeout', async () => {
      const results = await resultsOf(false, 1);
      expect(results?.valid, results?.reason).toBe(true);
    });

    it('ends a later transaction if the producer has retried it (KAFKA-17754)', async () => {
      // The delayed request has to meet an open transaction with the opposite outcome.
      let results = await resultsOf(true, 1);
      for (let seed = 2; seed <= 4 && results?.valid === true; seed++) results = await resultsOf(true, seed);
      expect(results?.reason).toMatch(
        /a transaction that was aborted|no consumer (ever )?polled it|the consumer group/,
      );
    });
  },
);
