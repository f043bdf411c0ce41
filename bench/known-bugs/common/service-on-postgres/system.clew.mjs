import { defineSystem, postgres } from 'clew/system';
import * as fc from 'fast-check';

class Product {
  inStock = 0;
  deliver(pieces) {
    this.inStock += pieces;
    return this.inStock;
  }
  stock() {
    return this.inStock;
  }
}

export const system = defineSystem({
  name: 'warehouse',
  sizes: [2],
  port: 3000,
  needs: { db: postgres() },
  prepare: () => [{ command: ['node', 'migrate.mjs'] }],
  run: () => ({ command: ['node', 'server.mjs'] }),
  everyCallReturns: true,
  each: 'product',
  operations: {
    deliver: {
      arguments: [fc.integer({ min: 1, max: 50 })],
      call: ({ post, product }, pieces) => post(`/products/${product}/deliveries`, { pieces }),
    },
    stock: { call: ({ get, product }) => get(`/products/${product}/stock`) },
  },
  promise: Product,
});
