/**
 * Oracles for the checkers of a blockchain, without faults.
 *
 * @module-tag long
 */

import { fieldsOf, listOf, type Json } from '../../../src/core/json.ts';
import type { Transfer } from '../../../src/workloads/chain/answers.ts';
import { finality } from '../../../src/workloads/chain/finality.ts';
import { dataChecker } from '../../../src/workloads/index.ts';
import { permutations } from '../../checkers/exhaustive.ts';
import {
  agreesWithOracle,
  isPrefix,
  mayHaveReached,
  named,
  precedes,
  subsets,
  succeeded,
  type Call,
  type Calls,
} from './compare.ts';

const accounts = ['a', 'b'];
const transferOf = ({ input }: Call): Transfer => input as Transfer;
const idsOf = (calls: Calls): readonly Json[] => calls.map((call) => transferOf(call).id);
const chainOf = ({ output }: Call): readonly Json[] => listOf(fieldsOf(output)['transfers']);
const waitingOf = ({ output }: Call): readonly Json[] => listOf(fieldsOf(output)['waiting']);
const total = (calls: Calls, side: 'from' | 'to', account: string): number =>
  calls.map(transferOf).reduce((sum, one) => sum + (one[side] === account ? one.amount : 0), 0);
const balance = (chain: Calls, account: string): number =>
  10 + total(chain, 'to', account) - total(chain, 'from', account);
const waitsMostMs = 2.5;

/** Tries every chain of submitted transfers. A node may drop a transfer only if the account can't pay for it. */
function isLedger(calls: Calls, read: Call): boolean {
  const transfers = named(calls, 'transfer');
  const waiting = transfers.filter((one) => waitingOf(read).includes(transferOf(one).id));
  const isLatest = read.input === 0;
  if (
    isLatest &&
    waitingOf(read).length > 0 &&
    Math.max(0, ...transfers.map(({ end }) => end)) + waitsMostMs < read.start
  )
    return false;
  const accepted = succeeded(calls, 'transfer').filter(
    (one) => isLatest && one.node === read.node && precedes(one, read),
  );
  return subsets(transfers.filter((one) => mayHaveReached(one, read)))
    .filter(({ length }) => length === chainOf(read).length)
    .flatMap((some) => permutations(some))
    .some(
      (chain) =>
        isPrefix(idsOf(chain), chainOf(read)) &&
        accounts.every((account) => chain.every((_, i) => balance(chain.slice(0, i + 1), account) >= 0)) &&
        Object.entries(fieldsOf(fieldsOf(read.output)['balances'])).every(
          ([account, shown]) => shown === balance(chain, account),
        ) &&
        accepted
          .filter((one) => !chain.includes(one) && !waiting.includes(one))
          .map(transferOf)
          .every(({ from, amount }) => balance(chain, from) - total(waiting, 'from', from) < amount),
    );
}

const hasAllBalances = ({ output }: Call): boolean =>
  accounts.every((one) => one in fieldsOf(fieldsOf(output)['balances']));
const isReallyWaiting = (calls: Calls, read: Call): boolean =>
  waitingOf(read).every(
    (id) =>
      !chainOf(read).includes(id) &&
      idsOf(named(calls, 'transfer').filter((one) => mayHaveReached(one, read))).includes(id),
  );
const everyRead =
  (...rules: readonly ((calls: Calls, read: Call) => boolean)[]) =>
  (calls: Calls): boolean =>
    succeeded(calls, 'read').every((read) => rules.every((rule) => rule(calls, read)));

agreesWithOracle('transfers', {
  checker: dataChecker('transfers', { waitsMostS: waitsMostMs / 1000 }),
  call(draw, earlier) {
    const id = named(earlier, 'transfer').length;
    const [from = '', to = ''] = draw.shuffle(accounts);
    return id === 3 || draw.int(3) === 0
      ? ['read', draw.pick([0, 0, 6])]
      : ['transfer', { id, from, to, amount: draw.pick([4, 6, 7]) }];
  },
  result(draw, { f, input }, all) {
    if (f === 'transfer') return input;
    const isRare = (): boolean => draw.int(12) === 0;
    const transfers = named(all, 'transfer');
    const chain = draw.shuffle([...transfers.filter(() => draw.int(3) > 0), ...transfers.filter(isRare)]);
    return {
      transfers: [...idsOf(chain), ...(isRare() ? [draw.int(4)] : [])],
      waiting: idsOf(transfers.filter((one) => (chain.includes(one) ? isRare() : draw.int(2) === 0))),
      balances: Object.fromEntries(
        accounts.slice(Number(isRare())).map((one) => [one, balance(chain, one) + Number(isRare())]),
      ),
    };
  },
  holds: everyRead(isLedger, isReallyWaiting, (_, read) => hasAllBalances(read)),
  limits: {
    'a missing balance': everyRead(isLedger, isReallyWaiting),
    'a transfer that is wrongly listed as waiting': everyRead(isLedger),
  },
});

const chains = permutations([0, 1, 2]);
const confirmed = (calls: Calls): Calls => succeeded(calls, 'read').filter(({ input }) => input === 6);
const haveOneChain = (calls: Calls): boolean =>
  chains.some((chain) => confirmed(calls).every((read) => isPrefix(chainOf(read), chain)));
const keepsConfirmed = (calls: Calls, read: Call): boolean =>
  confirmed(calls).every(
    (one) => one.node !== read.node || !precedes(one, read) || isPrefix(chainOf(one), chainOf(read)),
  );

agreesWithOracle('finality', {
  checker: finality(),
  call: (draw) => ['read', draw.pick([6, 6, 1, 0])],
  result: (draw) => ({
    transfers: draw.pick(chains.slice(0, 3)).slice(0, draw.int(4)),
    blockMs: 100,
    power: { n1: 1, n2: 1 },
  }),
  holds: (calls) => haveOneChain(calls) && everyRead(keepsConfirmed)(calls),
  limits: { 'a confirmed transfer that vanishes, while no other is confirmed in its place': haveOneChain },
});
