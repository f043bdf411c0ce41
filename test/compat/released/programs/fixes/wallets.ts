/** `clew/system`: the wallets, beside a regression file that `clew keep` of 0.5.0 wrote for `--set mistake=race`. */

import { defineSystem } from 'clew/system';
import { operations, service } from '../wallets/service.ts';

export const system = defineSystem({
  ...service,
  run: (node) => ({ ...service.run(node), cwd: '../wallets' }),
  each: 'wallet',
  operations: { deposit: { ...operations.deposit, rateLimited: false } },
  promise: class {
    coins = 0;
    deposit() {
      return ++this.coins;
    }
  },
});
