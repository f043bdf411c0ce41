/** What the built-in models are called. */

/** One line about each: its operations, and what `withInit` takes. */
export const modelDescriptions = {
  register: 'read, write, cas of one value; init: the value',
  'cas-register': 'another name of register',
  'multi-register': 'txn of reads and writes over several keys, atomic; init: an object with the value of every key',
  kv: 'get, put, append, cas, delete by key; init: the value of every key',
  'append-list': 'append, read of the whole list; init: a list',
  counter: 'add, subtract, read, add-and-get, get-and-add; init: an integer',
  set: 'add, remove, contains, read of the whole set; init: a list of its elements',
  'fifo-queue': 'enqueue, dequeue, first in first out; init: a list, the oldest first',
  'unordered-queue': 'enqueue, dequeue in any order; init: a list',
  stack: 'push, pop, last in first out; init: a list, the top last',
  deque: 'push-front, push-back, pop-front, pop-back, peek-front, peek-back; init: a list, the front first',
  'priority-queue': 'insert, delete-min, the smallest number or [priority, element] first; init: a list',
  mutex: 'acquire, release by anyone; init: "free" or "held"',
  'reentrant-mutex': 'acquire, release by its owner, once per acquire; init: the maximum hold count',
  'fenced-lock': 'acquire with a growing token, release by its owner; init: the token before the first',
  'leased-lock': 'acquire with a growing token, held for an uncertain time; init: the token before the first',
  'guarded-register': 'read, write with a fencing token; a write is rejected after one with a larger token',
  semaphore: 'acquire, release of permits; init: the number of permits (default 1)',
} as const;

/**
 * The name of a bundled model, which is a key of `models`.
 * @useDeclaredType
 */
export type ModelName = keyof typeof modelDescriptions;
