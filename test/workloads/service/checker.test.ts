/* eslint-disable @typescript-eslint/no-empty-function -- classes that can't be used anyway */
/** What the class of a promise allows, strong and weak, and what is said of classes that can't be used. */

import { describe, expect, it } from 'vitest';
import { UsageError } from '../../../src/core/errors.ts';
import type { History, Json } from '../../../src/history/operation.ts';
import { modelChecker } from '../../../src/workloads/service/checker.ts';
import type { AnyPromises } from '../../../src/definitions/operations/promises.ts';
import { newId, oneOf } from '../../../src/definitions/operations/helpers.ts';

type Event = readonly [user: string, f: string, ...args: Json[]] | readonly [user: string, heard: object | null];

/** `['anna', 'book', 'A1']` calls, `['anna', { answer }]` hears, and `['anna', null]` hears nothing. */
function history(...events: readonly Event[]): History {
  const open = new Map<string, string>();
  const processes = new Map<string, number>();
  let others = 0;
  return events.map(([user, what, ...args], index) => {
    const process = processes.get(user) ?? others++;
    processes.set(user, process);
    const about = { index, time: index * 1e6, process, key: 'main' };
    if (typeof what === 'string') {
      open.set(user, what);
      return { ...about, type: 'invoke', f: what, value: { n: index, args, user } };
    }
    const f = open.get(user) ?? '';
    if (what !== null) return { ...about, type: 'ok', f, value: what as Json };
    processes.delete(user);
    return { ...about, type: 'info', f, value: null };
  });
}

const check = (promise: new () => object, events: readonly Event[], more: Partial<AnyPromises> = {}) =>
  modelChecker({ operations: {}, promise, ...more }, 5000).check(history(...events));

const done = { answer: null };
const no = { refused: 409, why: 'no' };

class Counter {
  count = 0;
  add() {
    this.count++;
  }
  read() {
    return this.count;
  }
}

describe('a counter', () => {
  const stale: readonly Event[] = [
    ['ben', 'add'],
    ['ben', done],
    ['anna', 'read'],
    ['anna', { answer: 0 }],
  ];
  const own: readonly Event[] = [
    ['ben', 'add'],
    ['ben', done],
    ['ben', 'read'],
    ['ben', { answer: 0 }],
  ];
  const twice: readonly Event[] = [
    ['ben', 'add'],
    ['ben', done],
    ['ben', 'read'],
    ['ben', { answer: 2 }],
  ];

  it('must show other users’ additions, unless only own changes are guaranteed', () => {
    expect(check(Counter, stale)).toMatchObject({
      valid: false,
      reason: 'read() returned 0, though before that add() returned null; expected 1',
      findings: [{ kind: 'wrong answer', key: 'main', operation: 2, others: [0], possible: { values: ['1'] } }],
    });
    expect(check(Counter, stale, { holds: 'own changes' }).valid).toBe(true);
    expect(check(Counter, own, { holds: 'own changes' }).reason).toBe(
      'read() returned 0, though before that add() returned null, even if ben need not see what others did; expected 1',
    );
  });

  it('attributes calls to the same user across processes', () => {
    const events: readonly Event[] = [['ben', 'read'], ['ben', null], ...own];
    expect(check(Counter, events, { holds: 'own changes' }).valid).toBe(false);
  });

  it('may be stale until all faults are over', () => {
    const heal = { process: 'nemesis', type: 'info', f: 'heal', value: null, time: 0, index: 0 } as const;
    const withHeal = (at: number): History =>
      history(...stale)
        .toSpliced(at, 0, heal)
        .map((operation, index) => ({ ...operation, index }));
    const checker = modelChecker({ operations: {}, promise: Counter, holds: 'in the end' }, 5000);
    expect(checker.check(withHeal(4)).valid).toBe(true);
    expect(checker.check(withHeal(2)).valid).toBe(false);
  });

  it('may be stale until the last round of final reads', () => {
    const rounds = (one: number, other: number): History =>
      [...history(...stale), ...history(['ben', 'read'], ['ben', { answer: 1 }])].map((operation, index) => {
        const round = operation.f !== 'read' ? {} : { round: index < 4 ? one : other };
        const value = operation.type === 'invoke' ? { ...(operation.value as object), ...round } : operation.value;
        return { ...operation, index, value };
      });
    const checker = modelChecker({ operations: {}, promise: Counter, holds: 'in the end' }, 5000);
    expect(checker.check(rounds(0, 1)).valid).toBe(true);
    expect(checker.check(rounds(1, 1)).valid).toBe(false);
  });

  it('may add twice only with mayHappenAgain', () => {
    const operations = { add: { call: () => null, mayHappenAgain: true } };
    expect(check(Counter, twice).valid).toBe(false);
    expect(check(Counter, twice, { operations }).valid).toBe(true);
  });

  it('may apply a call of unknown outcome later, but not undo it', () => {
    const add: readonly Event[] = [
      ['ben', 'add'],
      ['ben', null],
    ];
    const read = (...answers: number[]): readonly Event[] =>
      answers.flatMap((answer) => [
        ['anna', 'read'],
        ['anna', { answer }],
      ]);
    expect(check(Counter, [...add, ...read(0, 1, 1)]).valid).toBe(true);
    expect(check(Counter, [...add, ...read(1, 0)]).valid).toBe(false);
  });
});

describe('ids', () => {
  class Notes {
    notes: { id: string; text: string }[] = [];
    write(text: string) {
      const id = newId();
      this.notes.push({ id, text });
      return id;
    }
    all() {
      return new Set(this.notes);
    }
    drop(id: string) {
      if (!this.notes.some((note) => note.id === id)) throw new Error('no');
      this.notes = this.notes.filter((note) => note.id !== id);
    }
    links() {
      return this.notes.map(({ id }) => `/notes/${id}.html`);
    }
  }

  it('from lost responses are bound once a read shows them, in any order', () => {
    const [a, b] = [
      { id: 'q1', text: 'a' },
      { id: 7, text: 'b' },
    ];
    const events: readonly Event[] = [
      ...([
        ['ben', 'write', 'a'],
        ['ben', null],
        ['anna', 'write', 'b'],
        ['anna', { answer: 7 }],
      ] as const),
      ...([
        ['anna', 'all'],
        ['anna', { answer: [b, a] }],
        ['anna', 'drop', 'q1'],
        ['anna', done],
      ] as const),
      ...([
        ['anna', 'all'],
        ['anna', { answer: [b] }],
      ] as const),
    ];
    expect(check(Notes, events).valid).toBe(true);
    expect(check(Notes, [...events, ['anna', 'all'], ['anna', { answer: [a, b] }]]).valid).toBe(false);
  });

  it('may be part of a text', () => {
    const events: readonly Event[] = [
      ['ben', 'write', 'a'],
      ['ben', null],
      ['anna', 'links'],
      ['anna', { answer: ['/notes/x.y.html'] }],
    ];
    expect(check(Notes, [...events, ['anna', 'drop', 'x.y'], ['anna', done]]).valid).toBe(true);
    expect(check(Notes, [...events, ['anna', 'drop', 'x.y'], ['anna', no]]).valid).toBe(false);
  });

  it('are issued only once', () => {
    const events: readonly Event[] = [
      ['ben', 'write', 'a'],
      ['ben', { answer: 'x' }],
      ['anna', 'write', 'b'],
      ['anna', { answer: 'x' }],
    ];
    expect(check(Notes, events).valid).toBe(false);
  });

  it('from an ignored response can be used as arguments', () => {
    const heal = { process: 'nemesis', type: 'info', f: 'heal', value: null, time: 0, index: 0 } as const;
    const events: readonly Event[] = [
      ...([
        ['ben', 'write', 'a'],
        ['ben', null],
        ['carl', 'all'],
        ['carl', { answer: [{ id: 'q', text: 'a' }] }],
      ] as const),
      ...([
        ['anna', 'drop', 'q'],
        ['anna', done],
      ] as const),
    ];
    const checker = modelChecker({ operations: {}, promise: Notes, holds: 'in the end' }, 5000);
    const final = history(['carl', 'all'], ['carl', { answer: [] }]);
    const all = [...history(...events), heal, ...final].map((operation, index) => ({ ...operation, index }));
    expect(checker.check(all.slice(0, -2)).isChecked).toBe(false);
    expect(checker.check(all).valid).toBe(true);
    expect(check(Notes, events, { holds: 'own changes' }).valid).toBe(true);
  });

  it('of other users can be used when only own changes are guaranteed', () => {
    const events: readonly Event[] = [
      ['ben', 'write', 'a'],
      ['ben', { answer: 'x' }],
      ['anna', 'drop', 'x'],
      ['anna', done],
    ];
    expect(check(Notes, events, { holds: 'own changes' }).valid).toBe(true);
  });
});

it('the checker accepts any oneOf choice, and nothing else', () => {
  class Seats {
    free = ['A1', 'A2'];
    any() {
      if (this.free.length === 0) throw Object.assign(new Error('full'), { status: 409 });
      const seat = oneOf(this.free);
      this.free = this.free.filter((one) => one !== seat);
      return seat;
    }
  }
  const both = (one: Json, other: Json): readonly Event[] => [
    ['ben', 'any'],
    ['anna', 'any'],
    ['ben', { answer: one }],
    ['anna', { answer: other }],
  ];
  expect(check(Seats, [...both('A2', 'A1'), ['ben', 'any'], ['ben', no]]).valid).toBe(true);
  expect(check(Seats, [...both('A2', 'A1'), ['ben', 'any'], ['ben', { refused: 404 }]]).valid).toBe(false);
  expect(check(Seats, both('A2', 'A2')).valid).toBe(false);
});

it('without a model class, every history is valid', () => {
  const promises = { operations: {} } as unknown as AnyPromises;
  expect(modelChecker(promises, 5000).check(history(['ben', 'add'], ['ben', no])).valid).toBe(true);
});

describe('an unusable model class', () => {
  const once: readonly Event[] = [
    ['ben', 'add'],
    ['ben', done],
  ];
  const operations = { add: { call: () => null } };
  let calls = 0;
  it.each([
    [
      'private fields',
      class {
        #count = 0;
        add() {
          this.#count++;
        }
      },
      /it has the private member #count, .* Write count without the #/,
    ],
    [
      'functions in fields',
      class {
        count = 0;
        add = () => this.count++;
      },
      /add is a function in a field, .* Write it as a method: add\(…\)/,
    ],
    [
      'async methods',
      class {
        async add() {}
      },
      /add is async, .* Write it without async/,
    ],
    [
      'promises',
      class {
        add() {
          return Promise.resolve();
        }
      },
      /add is async/,
    ],
    [
      'chance',
      class {
        count = 0;
        add() {
          this.count += Math.random();
        }
      },
      /Math\.random\(\), .* write oneOf/,
    ],
    [
      'uuids',
      class {
        id = '';
        add() {
          this.id = crypto.randomUUID();
        }
      },
      /crypto\.randomUUID\(\), .* write newId\(\)/,
    ],
    [
      'clocks',
      class {
        at = 0;
        add() {
          this.at = Date.now();
        }
      },
      /Date\.now\(\)\. .* write oneOf\(\[true, false\]\)/,
    ],
    [
      'Temporal',
      class {
        at = 0;
        add() {
          this.at = Temporal.Now.instant().epochMilliseconds;
        }
      },
      /Temporal\.Now\.instant\(\)\. .* write oneOf/,
    ],
    [
      'dates',
      class {
        at = new Date();
        add() {}
      },
      /new Date\(\)/,
    ],
    [
      'no such method',
      class {
        count = 0;
        ad() {}
      },
      /it has no method add/,
    ],
    [
      'a mistake',
      class {
        list?: number[];
        add() {
          (this.list as number[]).push(1);
        }
      },
      /a bug in .*: add\(\) threw TypeError: .*checker\.test\.ts:\d+:\d+/,
    ],
    [
      'something outside',
      class {
        add() {
          return ++calls;
        }
      },
      /add\(\) returns a different result when it is called again/,
    ],
    [
      'hidden fields',
      class {
        constructor() {
          Object.defineProperty(this, 'count', { value: 0, writable: true });
        }
        add() {}
      },
      /it has hidden fields/,
    ],
    [
      'objects in a cycle',
      class {
        all: object[] = [];
        add() {
          const room = { doors: [] as object[] };
          room.doors.push({ room });
          this.all.push(room);
        }
      },
      /refer to each other in a cycle/,
    ],
    [
      'what can not be copied',
      class {
        all = new WeakMap();
        add() {}
      },
      /it keeps a WeakMap in all/,
    ],
  ] as const)('is reported: %s', (_, Class, message) => {
    const checked = (): unknown => check(Class, once, { operations });
    expect(checked).toThrow(UsageError);
    expect(checked).toThrow(message);
  });
});

it('among many sessions, a lost one is explained by its own login', () => {
  class Sessions {
    users = new Map<string, string>();
    logIn(user: string) {
      const id = newId();
      this.users.set(id, user);
      return id;
    }
    me(id: string) {
      if (!this.users.has(id)) throw new Error('unknown session');
      return this.users.get(id);
    }
  }
  const logins = Array.from({ length: 30 }, (_, i): readonly Event[] => [
    ['anna', 'logIn', `user${i}`],
    ['anna', { answer: `s${i}` }],
  ]);
  const [finding] = check(Sessions, [...logins.flat(), ['anna', 'me', 's20'], ['anna', no]]).findings;
  expect(finding?.reason).toMatch(/^me\("s20"\) was refused .*, though before that logIn\("user20"\) returned 's20'/);
  expect(finding?.others).toEqual([40]);
});
