import { defineSystem } from 'clew/system';
import * as fc from 'fast-check';

class Article {
  labels = new Set();
  addTag(tag) {
    this.labels.add(tag);
  }
  tags() {
    return this.labels;
  }
}

export const system = defineSystem({
  name: 'tags',
  port: 3000,
  sizes: [1],
  // The package does not sync the directory, so it does not promise that a write outlasts a power cut.
  survives: ['kill', 'pause', 'partition', 'packet'],
  run: ({ directory }) => ({ command: ['node', 'server.mjs'], env: { DATA: directory } }),
  each: 'article',
  operations: {
    addTag: {
      arguments: [fc.nat(999).map((number) => `tag${number}`)],
      call: ({ put, article }, tag) => put(`/articles/${article}/tags/${tag}`),
    },
    tags: { call: ({ get, article }) => get(`/articles/${article}/tags`) },
  },
  promise: Article,
});
