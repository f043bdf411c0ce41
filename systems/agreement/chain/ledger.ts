/**
 * The account balances after the transfers of a chain. Each key has its own accounts, all with the same opening
 * balance.
 */

import type { Block, Transfer } from './blocks.ts';

export const opening = 10;
const describedMax = 4;

interface Placed {
  readonly transfer: Transfer;
  readonly height: number;
}

const reversed = (transfer: Transfer): Transfer => ({ ...transfer, from: transfer.to, to: transfer.from });

const accountOf = (key: string, name: string): string => `${key} ${name}`;

export class Ledger {
  /** By key, in the order of the chain. */
  readonly #placed = new Map<string, Placed[]>();
  readonly #transfers = new Map<number, Transfer>();
  readonly #balances = new Map<string, number>();

  has({ id }: Transfer): boolean {
    return this.#transfers.has(id);
  }

  get(id: number): Transfer | undefined {
    return this.#transfers.get(id);
  }

  #balance(account: string): number {
    return this.#balances.get(account) ?? opening;
  }

  /** Whether the transfer is not in the chain yet and the payer has enough funds. */
  allows(transfer: Transfer): boolean {
    return !this.has(transfer) && this.#balance(accountOf(transfer.key, transfer.from)) >= transfer.amount;
  }

  #pay({ key, from, to, amount }: Transfer): void {
    for (const [name, change] of [[from, -amount] as const, [to, amount] as const]) {
      const account = accountOf(key, name);
      this.#balances.set(account, this.#balance(account) + change);
    }
  }

  /** Selects transfers that are valid in sequence, for the next block: two of them may spend the same money. */
  together(transfers: Iterable<Transfer>): readonly Transfer[] {
    const chosen: Transfer[] = [];
    for (const transfer of transfers) {
      if (!this.allows(transfer)) continue;
      this.#pay(transfer);
      chosen.push(transfer);
    }
    for (const transfer of chosen) this.#pay(reversed(transfer));
    return chosen;
  }

  /** Applies a block. Returns false and changes nothing if one of its transfers is invalid after the earlier ones. */
  add({ height, transfers }: Block, onRefusal?: (reason: string) => void): boolean {
    for (const [i, transfer] of transfers.entries()) {
      if (!this.allows(transfer)) {
        onRefusal?.(this.#describeRefusal(transfer));
        for (const done of transfers.slice(0, i).reverse()) this.#takeOut(done);
        return false;
      }
      this.#pay(transfer);
      this.#transfers.set(transfer.id, transfer);
      const placed = this.#placed.get(transfer.key) ?? [];
      placed.push({ transfer, height });
      this.#placed.set(transfer.key, placed);
    }
    return true;
  }

  /** The balances of the accounts that pay in this block, for reports. */
  describePayers({ transfers }: Block): string {
    const accounts = [...new Set(transfers.map(({ key, from }) => accountOf(key, from)))];
    return (
      accounts
        .slice(0, describedMax)
        .map((account) => `${account}: ${this.#balance(account)}`)
        .join(', ') || 'none'
    );
  }

  #describeRefusal(transfer: Transfer): string {
    const { id, key, from, amount } = transfer;
    const account = accountOf(key, from);
    return `transfer ${id} ${this.has(transfer) ? 'is in the chain already' : `takes ${amount} from ${account}, which has ${this.#balance(account)}`}`;
  }

  /** Reverts the last block. */
  undo({ transfers }: Block): void {
    for (const transfer of transfers.toReversed()) this.#takeOut(transfer);
  }

  #takeOut(transfer: Transfer): void {
    this.payBack(transfer);
    this.#transfers.delete(transfer.id);
    this.#placed.get(transfer.key)?.pop();
  }

  protected payBack(transfer: Transfer): void {
    this.#pay(reversed(transfer));
  }

  /** The transfers of a key up to a height, and the balances of its accounts at that height. */
  read(
    key: string,
    height: number,
  ): { readonly transfers: readonly number[]; readonly balances: Readonly<Record<string, number>> } {
    const placed = this.#placed.get(key) ?? [];
    const names = new Set(placed.flatMap(({ transfer: { from, to } }) => [from, to]));
    const balances = Object.fromEntries([...names].sort().map((name) => [name, this.#balance(accountOf(key, name))]));
    const later = placed.filter((one) => one.height > height);
    for (const { transfer } of later) {
      const { from, to, amount } = transfer;
      balances[from] = (balances[from] ?? 0) + amount;
      balances[to] = (balances[to] ?? 0) - amount;
    }
    return { transfers: placed.slice(0, placed.length - later.length).map(({ transfer }) => transfer.id), balances };
  }
}
