/**
 * Gives every violation a subject: the fields that it states, or else those that its sentence names. This is the only
 * reader of such sentences. It serves invariants that return a plain string, and stored runs without those fields.
 */

import type { Finding } from '../../checkers/finding.ts';
import type { Verdict } from '../../checkers/verdict.ts';
import { fieldsOf, listOf, textOf, type Json } from '../core/json.ts';
import { termProbes } from '../core/roles.ts';
import { validSubject, type ViolationSubject } from '../history/violation-subject.ts';
import type { Pair } from '../history/pairs.ts';
import type { TraceRecord } from './run.ts';

/** The names in a run, by which the reader recognizes more in a sentence. Stated fields need none of them. */
export interface Vocabulary {
  /** Without them, a word such as `k3` counts as a key unless it names a node. */
  readonly keys?: readonly string[];
  /** What nodes have explained or narrated. */
  readonly topics?: readonly string[];
  /** The system's words for a slot and a term. */
  readonly slotName?: string;
  readonly termName?: string;
  /** The promise of each invariant, by name. It may name a topic that the violation does not. */
  readonly promises?: Readonly<Record<string, string>>;
}

/** The keys and topics in the records of a full trace. */
export function vocabularyOf(records: readonly TraceRecord[]): Vocabulary {
  const [keys, topics] = [new Set<string>(), new Set<string>()];
  for (const { kind, name, detail } of records) {
    if (kind === 'request') keys.add(textOf(fieldsOf(fieldsOf(detail)['body'])['key']));
    else if (kind === 'narrated') topics.add(name);
    else if (kind === 'gauge' && name === 'explanation') topics.add(textOf(fieldsOf(detail)['about']));
  }
  keys.delete('');
  topics.delete('');
  return { ...(keys.size > 0 && { keys: [...keys] }), topics: [...topics] };
}

/** The subject of a `violation` or `crash` record. Its first node is the one at which the violation showed. */
export function subjectOfViolation(
  { node, kind, name, detail, subject }: TraceRecord,
  nodes: readonly string[],
  vocabulary: Vocabulary = {},
): ViolationSubject {
  const read = (): ViolationSubject => {
    // The crash of a real node has its message as the name.
    const named = subjectOfSentence(textOf(detail) || name, nodes, vocabulary);
    const rule = kind === 'violation' ? `${name} ${vocabulary.promises?.[name] ?? ''}` : '';
    return { ...named, topics: [...(named.topics ?? []), ...knownTopicsIn(rule, vocabulary)] };
  };
  const known = validSubject(subject) ?? read();
  return validSubject({ ...known, nodes: [node, ...(known.nodes ?? [])] }) ?? {};
}

/** The subject of an invalid verdict that has no findings, such as one on replicas. */
export function subjectOfVerdict(
  { subject, reason = '' }: Verdict,
  nodes: readonly string[],
  vocabulary: Vocabulary = {},
): ViolationSubject {
  return validSubject(subject) ?? subjectOfSentence(reason, nodes, vocabulary);
}

/**
 * The subject of a finding. Its operations supply the keys and nodes that it does not state, those of the wrong operation
 * first. `calls` has them by the indices of their invocations.
 */
export function subjectOfFinding(
  finding: Finding,
  calls: Pick<ReadonlyMap<number, Pair>, 'get'>,
  vocabulary: Vocabulary = {},
): ViolationSubject {
  const operations = [finding.operation, ...finding.others];
  const own = operations.flatMap((index) => calls.get(index) ?? []);
  const nodes = own.flatMap(({ invocation, completion }) => completion?.node ?? invocation.node ?? []);
  const keys = typeof finding.key === 'string' ? [finding.key] : own.flatMap(({ invocation }) => invocation.key ?? []);
  const stated = validSubject(finding.subject);
  if (stated !== undefined) return validSubject({ operations, nodes, keys, topics: finding.misses, ...stated }) ?? {};
  // A transaction has several keys, of which only the sentence tells those that matter.
  const used = [...own.flatMap(({ invocation }) => keysOfTransaction(invocation.value)), ...(vocabulary.keys ?? [])];
  const named = subjectOfSentence(finding.brief ?? finding.reason, nodes, {
    ...vocabulary,
    ...(used.length > 0 && { keys: used }),
  });
  const topics = [...(finding.misses ?? []), ...(named.topics ?? [])];
  // A history has no slots or terms: `operation 7` is one of its own.
  const { values, missing, sessions } = named;
  return (
    validSubject({ operations, nodes, keys: keys.length > 0 ? keys : named.keys, values, missing, sessions, topics }) ??
    {}
  );
}

const keysOfTransaction = (value: Json): readonly string[] =>
  listOf(value).flatMap((step) => textOf(listOf(step)[1]) || []);

const slotNouns = ['slot', 'index', 'entry', 'position', 'number', 'command', 'operation'];
const termNouns = [...termProbes, 'round'];
/** Other words before a number are more likely verbs, as in `read 5`. */
const otherNouns = ['transaction', 'saga', 'token', 'height', 'step', 'version', 'revision', 'offset', 'generation'];

/** `slot 1`, `Slot #1`, `slot=1`, `slot no. 1` and `saga s10`, but not `prepared 6.1`. */
const numbered = (nouns: ReadonlySet<string>): RegExp =>
  new RegExp(
    String.raw`\b(${[...nouns].map(RegExp.escape).join('|')})(?: (?:no\.|number) ?| ?[#=:] ?| )#?([a-z]?\d+)\b(?!\.\d)`,
    'gi',
  );
const afterSlotVerb = /(?<=\b(?:at|up to|committed|delivered|applied) #?)\d+\b(?!\.\d)/g;
/** Such as `n2.7`, a node's seventh command. */
const commandId = /\b[a-z]+\d+\.\d+\b/g;
/** Durations, places in source files, the count of other violations, and numbers within a session or a history. */
const irrelevant =
  /\b[\d.,]+ (?:[mµn]?s|times)\b|\(\S+:\d+\)|\(and [^)]*\)|\d+(?= of session)|\b(?:process|lines?) \d+/g;
/** Lists, objects and remarks quote much that is not at issue. */
const quotations = /\[[^\]]*\]|\{[^}]*\}|\([^)]*\)/g;
const literal = /"([^"]*)"|(?<![\w.-])-?\d+(?![\w-]|\.\d)/g;

/** The fields that a sentence names, each in the order of the sentence. */
export function subjectOfSentence(
  sentence: string,
  nodes: readonly string[],
  vocabulary: Vocabulary = {},
): ViolationSubject {
  const { slotName = 'slot', termName = 'term' } = vocabulary;
  const knownNouns = (vocabulary.topics ?? []).flatMap((topic) => /^\S+(?= )/.exec(topic) ?? []);
  const nouns = new Set([slotName, termName, 'session', ...slotNouns, ...termNouns, ...otherNouns, ...knownNouns]);
  nouns.delete('');
  const text = sentence.replaceAll(irrelevant, '…');
  const pairs: { readonly noun: string; readonly id: string }[] = [];
  const rest = text.replaceAll(numbered(nouns), (whole, word: string, id: string) => {
    if (nodes.includes(id)) return whole;
    pairs.push({ noun: word.toLowerCase(), id });
    return '…';
  });
  const numbersAfter = (words: readonly string[]): readonly number[] =>
    pairs.filter(({ noun, id }) => words.includes(noun) && /^\d/.test(id)).map(({ id }) => Number(id));
  const slots = [numbersAfter([slotName]), numbersAfter(slotNouns), (rest.match(afterSlotVerb) ?? []).map(Number)];
  const likeKeys = (rest.match(/\b[a-z]+\d+\b(?!\.\d)/g) ?? []).filter((word) => !nodes.includes(word));
  const keys = namesIn(text, vocabulary.keys ?? likeKeys);
  const values = [...rest.replaceAll(quotations, '…').matchAll(literal)].map(
    ([digits, quoted]) => quoted ?? (Number.isSafeInteger(Number(digits)) ? Number(digits) : digits),
  );
  const subject: ViolationSubject = {
    nodes: namesIn(text, nodes),
    keys,
    values: values.filter((value) => !keys.some((key) => key === value)),
    missing: missingIn(sentence),
    slots: slots.find((some) => some.length > 0) ?? [],
    terms: numbersAfter([termName, ...termNouns]),
    sessions: numbersAfter(['session']),
    topics: [
      ...(text.match(commandId) ?? []),
      ...pairs.filter(({ noun }) => noun !== 'session').map(({ noun, id }) => `${noun} ${id}`),
      ...knownTopicsIn(text, vocabulary),
    ],
  };
  return validSubject(subject) ?? {};
}

/** `116` in `it lacks 116, which process 5 had added`, and in `process 5 added 116, and the last read lacks it`. */
function missingIn(sentence: string): readonly Json[] {
  const [, text] =
    /\badded ("[^"]*"|-?\d+).* lacks it\b/.exec(sentence) ?? /\blacks ("[^"]*"|-?\d+(?!\.?\w))/.exec(sentence) ?? [];
  if (text === undefined) return [];
  return [text.startsWith('"') ? text.slice(1, -1) : Number.isSafeInteger(Number(text)) ? Number(text) : BigInt(text)];
}

/** Also in the plural, and `saga s8` as `s8`. A bare number could mean anything. */
const knownTopicsIn = (text: string, { topics = [] }: Vocabulary): readonly string[] =>
  topics.filter((topic) => namesIn(text, [topic, `${topic}s`, topic.replace(/^.* (?=[a-z]+\d+$)/, '')]).length > 0);

/** The names that occur as whole words, in the order of the text. */
function namesIn(text: string, names: readonly string[]): readonly string[] {
  const placeOf = (name: string): number =>
    text.search(new RegExp(String.raw`(?<![\w.-])${RegExp.escape(name)}(?![\w-]|\.\w)`));
  return names.filter((name) => text.includes(name) && placeOf(name) >= 0).sort((a, b) => placeOf(a) - placeOf(b));
}
