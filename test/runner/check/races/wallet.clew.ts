import * as fc from 'fast-check';
import { defineSystem, resultOf, type ModelFreeDefinition } from 'clew/system';

export const service: Omit<ModelFreeDefinition, 'operations'> = {
  name: 'wallet',
  sizes: [1],
  port: 8080,
  run: ({ settings, directory }) => ({
    command: ['node', `${import.meta.dirname}/wallet.mjs`, (settings['mode'] as string | undefined) ?? 'careless'],
    cwd: directory,
  }),
};

const wallet = resultOf('open', 'id');

export const system = defineSystem({
  ...service,
  operations: {
    login: { call: ({ post }) => post('/login', { password: 'open-sesame-42' }) },
    open: { arguments: [resultOf('login')], call: ({ post }) => post('/wallets') },
    withdraw: {
      arguments: [wallet, fc.constantFrom(2, 3)],
      call: ({ post }, id: string, amount: number) => post(`/wallets/${id}/withdrawals`, { amount }),
    },
    show: { arguments: [wallet], call: ({ get }, id: string) => get(`/wallets/${id}`) },
  },
});
