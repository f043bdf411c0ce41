/** Recognizes the subject of a violation in the messages, states and decisions of any protocol. */

import { isFields, isList, type Json } from '../../../src/core/json.ts';
import { fieldOfTopic, type ViolationSubject } from '../../../src/history/violation-subject.ts';
import { value } from '../../format/values.ts';
import { naming, wordsIn } from '../../space-time/named.ts';
import type { NodeStep } from '../graph.ts';
import type { UpdateTest } from '../operation-steps.ts';

/** The steps of a run up to its violation, with the system's words for them. */
export interface ProtocolTrace {
  readonly steps: readonly NodeStep[];
  readonly nodes: readonly string[];
  readonly isUpdate: UpdateTest;
  readonly hasDisk: boolean;
  readonly hasRoles: boolean;
  /** What the system calls a term, and a place of its state. */
  readonly termName: string;
  readonly placeName: string;
  /** The system's terms for decided and undecided entries. */
  readonly labels: { readonly decided: string; readonly undecided: string };
  /** The keys of clients' requests. */
  readonly keys: ReadonlySet<Json | undefined>;
  /** The client of each session. */
  readonly clients: ReadonlyMap<Json, string>;
}

export interface Focus {
  readonly keys: readonly string[];
  /** Of the nodes' state. */
  readonly places: ReadonlySet<string>;
  /** What the decisions at issue are about. */
  readonly topics: ReadonlySet<string>;
  /** For each value at issue, whether a node's text names it. */
  readonly valueTests: readonly ((text: string) => boolean)[];
  /** Tests the body of a message. */
  readonly isRelevant: (body: Json) => boolean;
}

/** Whether `test` accepts the value or one inside it. The elements of a list have the name of its field. */
export function contains(json: Json, test: (part: Json, field: string) => boolean, field = ''): boolean {
  if (test(json, field)) return true;
  if (isList(json)) return json.some((item) => contains(item, test, field));
  return isFields(json) && Object.entries(json).some(([name, part]) => contains(part, test, name));
}

export const hasKey = (json: Json, key: string): boolean =>
  contains(json, (part, field) => part === key || field === key);

/** Whether a message or request names keys, but none of these. */
export const isOfOtherKey = (json: Json, keys: readonly string[]): boolean =>
  keys.length > 0 &&
  !keys.some((key) => hasKey(json, key)) &&
  contains(json, (part, field) => field === 'key' && typeof part === 'string');

/** The places of the subject, or else the first at which nodes have decided differently. */
function placesOf({ slots = [], keys = [] }: ViolationSubject, { steps }: ProtocolTrace): readonly string[] {
  const byPlace = Map.groupBy(
    steps.flatMap(({ changes }) => changes),
    ({ place }) => place,
  );
  const isDisputed = (place: string): boolean =>
    new Set(byPlace.get(place)?.flatMap(({ after }) => after.map(({ what }) => what))).size > 1;
  const named = [
    ...slots
      .map(String)
      .filter((slot) => byPlace.has(slot))
      .filter((slot, i) => i === 0 || isDisputed(slot))
      .slice(0, 2),
    // A place may be a key with a round, as in `k0, 5`.
    ...[...byPlace.keys()].filter((place) => keys.includes(wordsIn(place)[0] ?? place)),
  ];
  if (named.length > 0) return named.slice(-4);
  const decidedAt = (place: string) =>
    byPlace.get(place)?.flatMap(({ after }) => after.filter(({ isDecided }) => isDecided).map(({ what }) => what));
  return [...byPlace.keys()].filter((place) => /^\d/.test(place) && new Set(decidedAt(place)).size > 1).slice(0, 1);
}

const counters = /\{[^}]*\}|(?:time|snapshot|number|version) \d+|\d+ ms/g;

/** A small number occurs everywhere, so it must be beside a key. */
function valueTest(wanted: string, keys: readonly string[]): (text: string) => boolean {
  const besideKeys = keys.flatMap((key) => [
    `${key} ${wanted}`,
    `${key} = ${wanted}`,
    `${wanted} on ${key}`,
    `${wanted} for ${key}`,
  ]);
  const tests = (wanted.length > 1 ? [wanted] : besideKeys).map(naming);
  return (text) => text.includes(wanted) && tests.some((isIn) => isIn(text.replaceAll(counters, '')));
}

export function focusOf(subject: ViolationSubject, trace: ProtocolTrace): Focus {
  const { keys = [], nodes = [], slots = [], terms = [], topics = [], values = [] } = subject;
  const { steps, termName, placeName } = trace;
  const places = placesOf(subject, trace);
  const named = [
    ...topics,
    ...[...slots, ...places].map((slot) => `${placeName} ${slot}`),
    ...terms.map((term) => `${termName} ${term}`),
  ];
  // Nearly every message has the term, so a place says more.
  const fields = named
    .flatMap((topic) => fieldOfTopic(topic) ?? [])
    .filter(({ name }) => name !== termName || places.length === 0);
  // The most specific test that some message passes: for an id such as `n2.7`, a key, or a field such as `step 6`.
  const tests: readonly Focus['isRelevant'][] = [
    (body) => topics.some((topic) => /^\S*\d$/.test(topic) && hasKey(body, topic)),
    (body) => keys.some((key) => hasKey(body, key)),
    (body) => fields.some(({ name, value: id }) => contains(body, (part, field) => field === name && part === id)),
  ];
  const isRelevant = tests.find((test) => steps.some(({ sent }) => sent.some(({ body }) => test(body))));
  return {
    keys,
    places: new Set(places),
    valueTests: values.slice(0, 4).map((one) => valueTest(value(one), keys)),
    topics: new Set([...named, ...keys, ...nodes]),
    isRelevant: isRelevant ?? (() => false),
  };
}
