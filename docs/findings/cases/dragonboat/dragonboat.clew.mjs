// Build it first, in this folder: CGO_ENABLED=0 go build -o target/ .
import { defineSystem } from 'clew/system';
import { lists, request } from '../lists/lists.mjs';

export const system = defineSystem({
  ...lists(`${import.meta.dirname}/target/lists`),
  name: 'dragonboat',
  faultCommands: {
    transfer: {
      description: 'makes the leader hand over',
      shapes: ['leader'],
      request: (node) => request(node, 'transfer'),
    },
  },
});
