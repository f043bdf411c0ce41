/** Advice for a history with an operation that the chosen model or checker does not know. */

import {
  calls,
  counterCalls,
  dequeCalls,
  inspectionCalls,
  kvCalls,
  lockCalls,
  queueCalls,
  registerCalls,
  setCalls,
  stackCalls,
  storeCalls,
  type Calls,
} from '../../../checkers/models/vocabulary.ts';
import { isList } from '../../core/json.ts';
import { quote } from '../../core/shell.ts';
import { outcomes, type HistoryColumns } from '../../history/columns.ts';
import { verbOf } from '../../history/statement-names.ts';

interface DataType {
  /** The options that check it. */
  readonly question: string;
  /** Operations that suggest it. */
  readonly typical: readonly string[];
  readonly knows: (f: string) => boolean;
}

const anyOf =
  (...all: readonly Calls<string>[]) =>
  (f: string): boolean =>
    all.some((known) => known.of(f) !== undefined);

const only = (...names: readonly string[]) => anyOf(calls({ known: names }));

const kafkaNames = ['send', 'poll', 'subscribe', 'assign'];
const set: DataType = {
  question: '--checker set or --model set',
  typical: ['add'],
  knows: anyOf(setCalls, inspectionCalls),
};
const counter: DataType = { question: '--model counter', typical: ['add'], knows: anyOf(counterCalls) };

/** The first that fits is suggested. */
const dataTypes: readonly DataType[] = [
  { question: '--checker kafka', typical: kafkaNames, knows: only(...kafkaNames, 'txn', 'crash') },
  {
    question: '--consistency serializable',
    typical: ['txn', 'transaction', 'begin', 'commit', 'rollback'],
    knows: (f) => verbOf(f) !== undefined,
  },
  { question: '--checker bank', typical: ['transfer'], knows: only('transfer', 'read', 'txn') },
  { question: '--checker unique-ids', typical: ['generate'], knows: only('generate') },
  {
    question: '--model fifo-queue or --checker total-queue',
    typical: ['enqueue', 'dequeue', 'enq', 'deq'],
    knows: anyOf(queueCalls, inspectionCalls, calls({ drain: [] })),
  },
  { question: '--model stack', typical: ['push', 'pop'], knows: anyOf(stackCalls, inspectionCalls) },
  {
    question: '--model deque',
    typical: ['push-front', 'push-back', 'pop-front', 'pop-back', 'lpush', 'rpush'],
    knows: anyOf(dequeCalls, inspectionCalls),
  },
  { question: '--model mutex', typical: ['acquire', 'release', 'lock', 'unlock'], knows: anyOf(lockCalls) },
  { question: '--model append-list', typical: ['append'], knows: only('append', 'read', 'get') },
  {
    question: '--model kv',
    typical: ['put', 'get', 'delete', 'request'],
    knows: anyOf(kvCalls, storeCalls, calls({ request: [] })),
  },
  { question: '--model cas-register', typical: ['write', 'cas'], knows: anyOf(registerCalls) },
  set,
  counter,
];

/**
 * `unknown` is the operation to which `requested` has objected. `--ignore` is never advised: the operation may be the
 * read that shows a violation, or the write that explains one.
 */
export function adviceOnOperation(
  columns: HistoryColumns,
  unknown: string,
  requested: string | null,
): readonly string[] {
  const names = [...new Set(columns.f)].map((f) => columns.names[f] ?? '');
  // The consistency checkers infer the data type from all names, so they may object to one that is right.
  const strange = requested === null ? names.find((f) => !dataTypes.some(({ knows }) => knows(f))) : undefined;
  const name = strange ?? unknown;
  const rename = `If "${name}" is another name for a known operation, pass --rename ${quote(`${name}=NAME`)}.`;
  const other = otherDataType(columns, names, requested);
  if (other === undefined) return [rename];
  const written = names.slice(0, 3).map((f) => columns.renamed?.get(f) ?? f);
  return [rename, `For operations such as ${written.join(', ')}, use ${other.question}.`];
}

/** One that knows all operations, unless the history has an update of the data type that was asked for. */
function otherDataType(
  columns: HistoryColumns,
  names: readonly string[],
  requested: string | null,
): DataType | undefined {
  const chosen = dataTypes.find(({ question }) => question.split(' ').includes(requested ?? ''));
  if (names.some((f) => chosen?.knows(f) === true && registerCalls.of(f) !== 'read')) return undefined;
  const found = dataTypes.find(
    ({ typical, knows }) => names.every(knows) && names.some((f) => typical.includes(f.toLowerCase())),
  );
  if (found === set && !readsLists(columns)) return names.every(counter.knows) ? counter : set;
  return found === chosen ? undefined : found;
}

/** Both sets and counters have `add`; the result of a read distinguishes them. */
function readsLists({ f, names, output, outcome, values }: HistoryColumns): boolean {
  const add = names.indexOf('add');
  const read = f.findIndex((name, row) => name !== add && outcome[row] === outcomes.ok);
  const value = read < 0 ? null : (values[output[read] as number] ?? null);
  return isList(value) || value === null;
}
