/** Selects the decisions that bear on a violation, among those that nodes have recorded with `env.explain`. */

import { naming, thingsIn, wordsIn } from '../space-time/named.ts';
import type { ClusterEvent } from './events.ts';
import { fewClauses, type ProtocolTrace } from './step-text.ts';
import { explanationsIn, type NodeStep } from './steps.ts';

export interface ExplanationQuery {
  /** The violation. The subject of a decision must occur in it, or in `context`. */
  readonly reason: string;
  readonly context: string;
  /** The nodes at issue, starting with the one at which the violation showed. */
  readonly nodes: readonly string[];
  /** The steps in which nodes received the operations at issue, or responded to them. */
  readonly handling: readonly NodeStep[];
  /** The first response for the subject, which later decisions may contradict. */
  readonly firstReply?: NodeStep | undefined;
}

interface Decision {
  readonly step: NodeStep;
  readonly text: string;
}

const rowsMax = 12;
const recentNs = 4e9;
/** Without an operation to follow, a series of decisions shows what does not change, such as a timeout. */
const seriesMax = 6;

function decisionsAbout(subjects: string, { steps }: ProtocolTrace): readonly Decision[] {
  const all = steps
    .filter(({ ns }) => ns >= 0)
    .flatMap((step) => explanationsIn(step.records).map((one) => ({ ...one, step })));
  const named = new Set(
    [...new Set(all.map(({ about }) => about))].filter((about) =>
      [about, `${about}s`].some((word) => naming(word)(subjects)),
    ),
  );
  return [
    ...Map.groupBy(
      all.filter(({ about }) => named.has(about)),
      ({ step }) => step,
    ),
  ].map(([step, own]) => ({
    step,
    text: fewClauses([...new Set(own.map(({ text }) => text))], 4),
  }));
}

/** Decisions of one kind differ only in their values. */
const kindOf = ({ text }: Decision): string =>
  wordsIn(text.replaceAll(/\([^)]*\)|“[^”]*”|\[[^\]]*\]/g, ''))
    .filter((word) => !/\d/.test(word))
    .join(' ');

/** The last of each kind, the last but one of each kind, and so on. */
function latest(decisions: readonly Decision[], ofEachKind: number): readonly Decision[] {
  const kinds = [...Map.groupBy(decisions.toReversed(), kindOf).values()];
  return Array.from({ length: ofEachKind }, (_, i) => kinds.flatMap((alike) => alike[i] ?? [])).flat();
}

/** Tests for the first numbers in a sentence, apart from its lists. A small number occurs everywhere, so it must follow a key. */
function valuesIn(reason: string): readonly ((text: string) => boolean)[] {
  const words = wordsIn(reason.replaceAll(/\[[^\]]*\]|\(and [^)]*\)|process \d+|\d+\.\d+/g, ''));
  const keys = words.filter((word) => /^\D+\d+$/.test(word));
  const counters = /\{[^}]*\}|(?:time|snapshot|number|version) \d+|\d+ ms/g;
  return words
    .filter((word) => /^\d+$/.test(word))
    .slice(0, 4)
    .map((value) => {
      const tests = (
        value.length > 1
          ? [value]
          : keys.flatMap((key) => [`${key} ${value}`, `${key} = ${value}`, `${value} on ${key}`])
      ).map(naming);
      return (text) => tests.some((isIn) => isIn(text.replaceAll(counters, '')));
    });
}

/** The most relevant first. */
export function explainedSteps(query: ExplanationQuery, trace: ProtocolTrace): readonly ClusterEvent[] {
  const { reason, context, nodes, handling, firstReply } = query;
  const all = decisionsAbout(`${reason} ${context}`, trace);
  const at = (node: string | undefined): readonly Decision[] => all.filter(({ step }) => step.node === node);
  const sinceNs = (all.at(-1)?.step.ns ?? 0) - recentNs;
  const own = at(nodes[0]).filter(({ step }) => step.ns >= sinceNs);
  const withValues = nodes.flatMap((node) =>
    valuesIn(reason).flatMap((isIn) => at(node).find(({ text }) => isIn(text)) ?? []),
  );
  const first = all.find(({ step }) => step === firstReply);
  const round = thingsIn(first?.text ?? '').find(({ name }) => name === 'round' || name === trace.termName);
  const ofRound = round === undefined ? [] : all.filter(({ text }) => naming(`${round.name} ${round.number}`)(text));
  const ranked =
    handling.length > 0
      ? [
          ...all.filter(({ step }) => handling.includes(step)),
          ...withValues.slice(0, 4),
          ...latest(own, 1).slice(0, withValues.length > 0 ? 1 : 3),
        ]
      : [
          ...latest(own, 1).slice(0, 4),
          ...ofRound.slice(-4),
          ...nodes.slice(1).flatMap((node) => latest(at(node), 1).slice(0, 2)),
          ...(ofRound.length > 0 ? [] : latest(own, 4).slice(0, seriesMax)),
          ...withValues.slice(0, 2),
        ];
  return [...new Set(ranked)].slice(0, rowsMax).map(({ step: { node, ns, index, input }, text }) => ({
    kind: 'step',
    ns,
    order: index,
    at: { node, ns },
    text: `${node} ${input?.kind === 'timer' ? `handles its timer “${input.name}”; ` : ''}${text}.`,
  }));
}
