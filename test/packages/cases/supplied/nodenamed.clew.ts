import { system as plain } from './node.clew.ts';

export const system = {
  ...plain,
  run: (node) => [{ command: ['node', `${import.meta.dirname}/named.mjs`] }, plain.run(node)],
};
