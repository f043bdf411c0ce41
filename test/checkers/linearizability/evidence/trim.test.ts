/** Explains random histories twice, whole and trimmed. The tests of the definitions vouch for the whole explanation. */

import { afterEach, expect, test } from 'vitest';
import { failingPrefix, trimmedPrefix } from '../../../../checkers/linearizability/evidence/prefix.ts';
import { registerHistory } from '../../../../bench/lib/register-histories.ts';
import { decidePart } from '../../../../checkers/linearizability/decision.ts';
import { sinceWrite, trimming } from '../../../../checkers/linearizability/evidence/trim.ts';
import { checkLinearizable } from '../../../../checkers/linearizability/linearizable.ts';
import { complete, type Model } from '../../../../checkers/models/model.ts';
import { fifoQueue, stack } from '../../../../checkers/models/queue-and-stack.ts';
import { register } from '../../../../checkers/models/register.ts';
import { random } from '../../../../src/core/random.ts';
import { columnsOf } from '../../../../src/history/columns-builder.ts';
import type { History, Operation } from '../../../../src/history/operation.ts';
import { history, type Line } from '../../build.ts';
import { rounds } from '../../rounds.ts';
import { partsOf } from '../general/trial.ts';

const defaults = { ...trimming };
const eagerly = { wholeMax: 10, margins: [3, 12] };
afterEach(() => void Object.assign(trimming, defaults));

const kinds = {
  register: { model: register, put: 'write', take: 'read', next: (held: number[]) => held.at(-1) },
  queue: { model: fifoQueue, put: 'enqueue', take: 'dequeue', next: (held: number[]) => held.shift() },
  stack: { model: stack, put: 'push', take: 'pop', next: (held: number[]) => held.pop() },
};
type Kind = (typeof kinds)[keyof typeof kinds];

/** Three clients with distinct values. A few calls time out, and late ones may return any earlier value. */
function randomHistory({ put, take, next }: Kind, seed: number): History {
  const draw = random(seed, 'trimming');
  const [lines, held] = [[] as Line[], [] as number[]];
  const clients = [0, 1, 2].map((process) => ({ process, f: '', value: null as number | null, isDone: false }));
  for (let values = 0; lines.length < 480;) {
    const client = draw.pick(clients);
    const { process, f } = client;
    if (f === '') {
      const puts = draw.next() < (held.length < 3 ? 0.55 : 0.4);
      Object.assign(client, { f: puts ? put : take, value: puts ? ++values : null, isDone: false });
      lines.push([process, 'invoke', client.f, client.value]);
    } else if (!client.isDone) {
      client.isDone = true;
      if (f === put) held.push(client.value ?? 0);
      else if (lines.length > 380 && draw.next() < 0.15)
        client.value = Math.max(1, values - draw.int(draw.pick([4, 60])));
      else client.value = next(held) ?? null;
    } else {
      const timesOut = draw.next() < 0.01;
      lines.push([process, timesOut ? 'info' : 'ok', f, timesOut && f === take ? null : client.value]);
      Object.assign(client, { f: '', process: timesOut ? process + clients.length : process });
    }
  }
  return history(...lines);
}

test.each(Object.entries(kinds))(
  'a trimmed %s blames the same operation, and names only possible states',
  (name, kind) => {
    const model = kind.model as Model<unknown>;
    const count = rounds(100);
    let trimmed = 0;
    for (let seed = 0; seed < count; seed++) {
      const lines = randomHistory(kind, seed);
      const failureWith = (limits: typeof trimming) => {
        Object.assign(trimming, limits);
        return checkLinearizable(lines, model, { timeBudgetMs: 100_000 }).failures[0];
      };
      const [whole, near] = [failureWith(defaults), failureWith(eagerly)];
      if (whole === undefined || near === undefined) {
        expect(near).toBe(whole);
        continue;
      }
      const { invocation, completion, prefix } = whole;
      expect({ seed, ...near }).toMatchObject({ seed, invocation, completion, prefix });
      expect(checkLinearizable(near.shrunk?.operations ?? [], model).valid, `seed ${seed}`).toBe(false);
      if (name === 'register')
        expect([seed, near.states, near.statesComplete]).toEqual([seed, whole.states, whole.statesComplete]);
      else if (whole.statesComplete)
        expect(whole.states, `seed ${seed}`).toEqual(expect.arrayContaining([...near.states]));

      const [part] = partsOf(complete(model), columnsOf(lines));
      const found = part && failingPrefix(complete(model), part, { explained: 0, core: null }, () => false);
      if (found !== undefined && trimmedPrefix(complete(model), found) !== found) trimmed++;
    }
    expect(trimmed).toBeGreaterThan(count / 2);
  },
);

const withCas = (operations: number, seed: number, crashed: number, stale: boolean): History =>
  registerHistory({ operations, clients: 6, seed, crashed, values: 3, stale }).map(
    (line) => JSON.parse(line) as Operation,
  );

test('the end of a valid register with repeated values is valid', () => {
  Object.assign(trimming, eagerly);
  const model = complete(register as Model<unknown>);
  for (let seed = 0; seed < 200; seed++) {
    const [part] = partsOf(model, columnsOf(withCas(120, seed, seed % 2 === 0 ? 0 : 0.03, false)));
    const end = part && sinceWrite(model, part);
    expect([seed, end && decidePart(model, end, () => false)?.kind]).toEqual([seed, 'valid']);
  }
});

test('a stale read among repeated values has the same blame with and without trimming', () => {
  for (let seed = 0; seed < 20; seed++) {
    const [whole, near] = [defaults, eagerly].map((limits) => {
      Object.assign(trimming, limits);
      return checkLinearizable(withCas(900, seed, 0, true), register, { timeBudgetMs: 100_000 }).failures[0];
    });
    expect({ seed, ...near }).toMatchObject({ seed, invocation: whole?.invocation, prefix: whole?.prefix });
    expect([seed, near?.prefix.smallest]).toEqual([seed, true]);
  }
});
