/** Model classes of small services, and generators of their calls. */

import type { Random } from '../../../src/core/random.ts';
import type { Json } from '../../../src/history/operation.ts';
import { newId, oneOf } from '../../../src/definitions/operations/helpers.ts';

export interface Service {
  readonly Class: new () => object;
  /** What can be called, with arguments. `known` are ids that clients have heard of. */
  /** Operations that never change anything. */
  readonly reads: readonly string[];
  readonly calls: Readonly<Record<string, (random: Random, known: readonly Json[]) => readonly Json[]>>;
}

const idOf = (random: Random, known: readonly Json[]): Json =>
  known.length === 0 || random.next() < 0.05 ? 'none' : random.pick(known.slice(-5));
const none = (): readonly Json[] => [];
const people = ['anna', 'ben', 'carl'] as const;

/** The order of writes is seen by who reads. */
const comments: Service = {
  Class: class {
    comments: { id: string; text: string }[] = [];
    write(text: string) {
      const id = newId();
      this.comments.push({ id, text });
      return { id };
    }
    remove(id: string) {
      const place = this.comments.findIndex((comment) => comment.id === id);
      if (place < 0) throw new Error('no such comment');
      this.comments.splice(place, 1);
    }
    read() {
      return this.comments;
    }
  },
  reads: ['read'],
  calls: {
    write: (random) => [random.pick(['hello', 'thanks'])],
    remove: (random, known) => [idOf(random, known)],
    read: none,
  },
};

const seats: Service = {
  Class: class {
    bookings = new Map<string, { seat: string; person: string }>();
    book(seat: string, person: string) {
      if ([...this.bookings.values()].some((one) => one.seat === seat)) throw new Error('taken');
      const id = newId();
      this.bookings.set(id, { seat, person });
      return id;
    }
    cancel(id: string) {
      if (!this.bookings.delete(id)) throw new Error('no such booking');
    }
    seatsLeft() {
      return 3 - this.bookings.size;
    }
  },
  reads: ['seatsLeft'],
  calls: {
    book: (random) => [random.pick(['A1', 'A2', 'A3']), random.pick(people)],
    cancel: (random, known) => [idOf(random, known)],
    seatsLeft: none,
  },
};

const cart: Service = {
  Class: class {
    left: Record<string, number> = { pen: 2, cup: 2 };
    carts: Record<string, Set<string>> = { anna: new Set(), ben: new Set(), carl: new Set() };
    orders: Record<string, string[][]> = { anna: [], ben: [], carl: [] };
    put(user: string, item: string) {
      this.carts[user]?.add(item);
    }
    checkout(user: string) {
      const items = [...(this.carts[user] ?? [])].sort();
      if (items.length === 0) throw new Error('empty');
      if (items.some((item) => this.left[item] === 0)) throw new Error('out of stock');
      for (const item of items) this.left[item] = (this.left[item] ?? 0) - 1;
      this.carts[user]?.clear();
      this.orders[user]?.push(items);
      return items;
    }
    myOrders(user: string) {
      return this.orders[user];
    }
    stock() {
      return this.left;
    }
  },
  reads: ['myOrders', 'stock'],
  calls: {
    put: (random) => [random.pick(people), random.pick(['pen', 'cup'])],
    checkout: (random) => [random.pick(people)],
    myOrders: (random) => [random.pick(people)],
    stock: none,
  },
};

/** Commutes, so that many orders lead to one state. */
const counter: Service = {
  Class: class {
    count = 0;
    add(by: number) {
      this.count += by;
    }
    read() {
      return this.count;
    }
  },
  reads: ['read'],
  calls: { add: (random) => [1 + random.int(3)], read: none },
};

const settings: Service = {
  Class: class {
    all: Record<string, string> = {};
    put(name: string, value: string) {
      const before = this.all[name] ?? null;
      this.all[name] = value;
      return before;
    }
    get(name: string) {
      return this.all[name];
    }
    clear(name: string) {
      if (!(name in this.all)) throw Object.assign(new Error('not there'), { status: 404 });
      Reflect.deleteProperty(this.all, name);
    }
  },
  reads: ['get'],
  calls: {
    put: (random) => [random.pick(['color', 'size']), random.pick(['a', 'b', 'c'])],
    get: (random) => [random.pick(['color', 'size'])],
    clear: (random) => [random.pick(['color', 'size'])],
  },
};

/** The service takes any job that waits. */
const jobs: Service = {
  Class: class {
    waiting = new Set<string>();
    running = new Set<string>();
    add(job: string) {
      this.waiting.add(job);
    }
    take() {
      if (this.waiting.size === 0) throw new Error('nothing to do');
      const job = oneOf([...this.waiting]);
      this.waiting.delete(job);
      this.running.add(job);
      return job;
    }
    done(job: string) {
      if (!this.running.delete(job)) throw new Error('it does not run');
    }
    all() {
      return new Set([...this.waiting, ...this.running]);
    }
  },
  reads: ['all'],
  calls: {
    add: (random) => [random.pick(['a', 'b', 'c', 'd'])],
    take: none,
    done: (random) => [random.pick(['a', 'b', 'c', 'd'])],
    all: none,
  },
};

const queue: Service = {
  Class: class {
    items: { item: number; id: number }[] = [];
    push(item: number) {
      const id = newId() as unknown as number;
      this.items.push({ item, id });
      return id;
    }
    take() {
      return this.items.shift() ?? null;
    }
  },
  reads: [],
  calls: { push: (random) => [random.int(3)], take: none },
};

/** A refusal changes something: the third wrong word locks the door, and a while later it is open again. */
const door: Service = {
  Class: class {
    wrong = 0;
    since: Date | null = null;
    enter(word: string) {
      if (this.since !== null && oneOf([true, false])) this.since = null;
      if (this.since !== null) throw Object.assign(new Error('locked'), { status: 423 });
      if (word === 'sesame') {
        this.wrong = 0;
        return 'welcome';
      }
      this.wrong++;
      if (this.wrong === 3) {
        this.wrong = 0;
        this.since = new Date(0);
      }
      throw Object.assign(new Error('wrong'), { status: 403 });
    }
  },
  reads: [],
  calls: { enter: (random) => [random.pick(['sesame', 'sesam', 'simsalabim'])] },
};

/** Two names of one object. */
const teams: Service = {
  Class: class {
    all: { name: string; members: string[] }[] = [];
    last: { name: string; members: string[] } | null = null;
    found(name: string) {
      this.last = this.all.find((team) => team.name === name) ?? null;
      if (this.last !== null) return;
      this.last = { name, members: [] };
      this.all.push(this.last);
    }
    join(person: string) {
      if (this.last === null) throw new Error('no team');
      this.last.members.push(person);
    }
    members(name: string) {
      return this.all.find((team) => team.name === name)?.members ?? [];
    }
  },
  reads: ['members'],
  calls: {
    found: (random) => [random.pick(['red', 'blue'])],
    join: (random) => [random.pick(people)],
    members: (random) => [random.pick(['red', 'blue'])],
  },
};

export const services = {
  comments,
  seats,
  cart,
  counter,
  settings,
  jobs,
  queue,
  door,
  teams,
} as const satisfies Record<string, Service>;
