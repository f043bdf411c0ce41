/** Reports follow the transaction, saga or object behind a wrong response, and name the incorrect step. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { silentObserver } from '../../../src/runner/execute/run-events.ts';
import { runTest } from '../../../src/runner/run-test.ts';
import { merges } from '../../../systems/stores/crdt/narration.ts';
import type { DataType } from '../../../systems/stores/crdt/types/data-type.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { failingRun, sentencesIn } from '../failing-page.ts';
import { storedPage } from '../stored-runs.ts';

const storeDirectory = temporaryFolder('narrative');

const rowsOf = async (name: string): Promise<string> => sentencesIn(await storedPage(name, storeDirectory));

describe('the report', () => {
  it('of a transaction names the missing vote', async () => {
    expect(await rowsOf('two-phase-commit-vote')).toContain(
      'decides to commit after 206 ms, with no vote from a; but a commit needs a yes from every participant. ← goes wrong here',
    );
  });

  it('of a transaction names the lock that was not kept', async () => {
    expect(await rowsOf('two-phase-commit-lock')).toContain(
      'votes yes: increment a8 1; but transaction 2 is prepared there with increment a8 5, and should hold the lock of a8',
    );
  });

  it('of a replica names the merge that made it wrong, at whichever node that was', async () => {
    expect(await rowsOf('crdt-merge')).toContain(
      'Merges (1: 4) from n5, having seen all its updates before; its value goes from 4 to 8; ' +
        'but the 1 update that it has seen gives 4. ← goes wrong here ✗ Process 1',
    );
  });

  it('of a replica shows the update that a delta lacks', async () => {
    expect(await rowsOf('crdt-delta')).toMatch(
      /Makes update 3 .* Merges an empty delta from n4, and now counts update 3 as seen/,
    );
  });

  it('of a saga has its steps, and their compensations, in their order', async () => {
    expect(await rowsOf('saga-order')).toMatch(/to do step 1.*step 2 as refused.*to undo step 0.*✗ .*in-order/);
  });
});

it('a replica says when a delta is empty', () => {
  const type = { value: (state) => state } as DataType;
  const changed = { key: 'counter', type, before: { state: 7, seen: {} }, after: { state: 7, seen: { 1003: 3 } } };
  expect(merges(changed, 'n4', {})?.text).toBe(
    'merges an empty delta from n4, and now counts update 3 as seen; its value stays 7. In its state: nothing changes',
  );
});

// A stored run has the sentences that its protocol wrote at that time. None of these bugs can show without its sentence.
it.each([
  ['two-phase-commit', 'silence-is-yes', /no vote from [abc].*needs a yes from every participant/],
  ['two-phase-commit', 'funds-not-held', /votes yes.*is prepared there with .* should hold the lock of/],
  ['two-phase-commit', 'aborts-alone', /participant [abc] has waited \d+ ms for the decision/],
  ['crdt', 'merged-by-adding', /merges .*, having seen all its updates before; its value goes from/],
  ['saga', 'first-step-first', /the orchestrator asks \w+ to undo step 0/],
  ['causal-store', 'lww-wall-clock', /discards k\d+ = /],
  ['multi-paxos', 'own-value', /finds in the promises for slot \d+/],
  ['ben-or', 'tosses-anyway', /counts the proposals of round \d+/],
  ['semaphore', 'newcomers-first', /of \d permits free.*waiting: (?!nobody)/],
])(
  'a simulated run of %s that fails with %s traces the incorrect step',
  { tags: ['long'] },
  async (system, mutant, sentence) => {
    const directory = await failingRun({ system, mutant, timeLimitS: 8, storeDirectory });
    expect(readFileSync(join(directory, 'trace.jsonl'), 'utf8')).toMatch(sentence);
  },
);

it.each(['two-phase-commit', 'shards', 'saga'])(
  'no step of a correct %s is called wrong',
  { tags: ['long'] },
  async (system) => {
    const options = { system, seed: 1, cluster: 'sim', timeLimitS: 4, faults: ['kill'], storeDirectory } as const;
    const { runs } = await runTest(options, silentObserver, new AbortController().signal);
    const trace = readFileSync(join(runs.at(-1)?.directory ?? '', 'trace.jsonl'), 'utf8');
    expect(trace).toContain('"kind":"narrated"');
    expect(trace).not.toContain('"flaw":');
  },
);
