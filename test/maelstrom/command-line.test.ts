import { expect, test } from 'vitest';
import { maelstromCommand, wordsFor } from '../../src/cli/maelstrom.ts';

const given = { bin: './node', workload: 'txn-list-append', nodeCount: '25', latency: '100' };
const line = (more: object): string => wordsFor({ ...given, ...more }, []).join(' ');

test("Maelstrom's words become those of clew test", () => {
  const words = wordsFor({ ...given, rate: '100', nemesis: 'partition', maxTxnLength: '2', keyCount: '3' }, [
    '--quiet',
  ]);
  expect(words.join(' ')).toBe(
    `maelstrom --workload txn-list-append --set bin=node --nodes 25 --set first=0 --time-limit 60 --rate 100 ` +
      '--concurrency 1n --set latency=100 --faults partition --fault-interval 10 --set availability=0 --mix activeKeys=3,transactionLength=2 ' +
      '--set args=["--quiet"]',
  );
});

test.each([
  [{ availability: 'total' }, '--set availability=1'],
  [{ availability: '.95' }, '--set availability=0.95'],
  [{ consistencyModels: 'read-committed, serializable' }, '--set models=serializable'],
  [{ consistencyModels: 'PL-2L' }, '--set models=monotonic-view'],
  [{ nodeCount: undefined }, '--nodes 5 --time-limit'],
  [{ nodeCount: undefined, nodes: 'n1' }, '--nodes 1 --time-limit'],
  [{ nodeCount: undefined, nodes: 'n0,n1' }, '--nodes 2 --set first=0'],
  [{ nodes: 'n1' }, '--nodes 25 --set first=0 --time-limit'],
  [{ logNetSend: true }, '--logs --set logSent=true'],
])('%j is %s', (more, words) => {
  expect(line(more)).toContain(words);
});

test.each([
  [{ seeds: '1..9' }, '--latency does not go with --seeds'],
  [{ jobs: '2' }, '--jobs goes with --seeds'],
  [{ workload: 'brodcast' }, 'did you mean "broadcast"?'],
  [{ availability: '99' }, '--availability is "total" or a number from 0 to 1, not "99"'],
  [{ latency: 'slow' }, '--latency is a number'],
  [{ rate: '0' }, '--rate is a number above 0'],
  [{ nodeCount: undefined, nodes: 'a,b' }, '--nodes takes consecutive names'],
  [{ workload: 'kafka', keyCount: '3' }, /--key-count is for .*, not for kafka/],
  [{ consistencyModels: 'monotonic-veiw' }, 'did you mean "monotonic-view"?'],
  [{ consistencyModels: 'snapshot-isolation,repeatable-read' }, 'implies the others'],
])('%j is refused by name', (more, why) => {
  expect(() => line(more)).toThrow(why);
});

test("Jepsen's options for real machines are refused by name", async () => {
  const parsed = maelstromCommand().parseAsync(['test', '--username', 'admin'], { from: 'user' });
  await expect(parsed).rejects.toThrow('--username has no counterpart in Clew');
});
