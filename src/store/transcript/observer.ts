/** Writes the transcript's lines about nodes: the messages that arrive, and the state changes that they cause. */

import type { Json, LogView, MessageSummary, NodeId, NodeView } from '../../definitions/protocol.ts';
import type { NodeEvent } from '../../cluster/cluster.ts';
import { logText, nothingSeen, type CompleteIdiom } from './idiom.ts';
import type { Kind, Line } from './transcript.ts';

export interface Observer {
  event(event: NodeEvent): void;
  /** A scenario rule has intercepted or released a message. */
  chosen(from: NodeId, to: NodeId, summary: MessageSummary, kind: Kind, word: string): void;
  /** The event has been handled: writes what changed. */
  settle(): void;
}

export interface ObserverOptions {
  readonly idiom: CompleteIdiom;
  readonly view: (node: NodeId) => NodeView;
  readonly write: (who: string, kind: Kind, text: string, as?: Stamp) => void;
  readonly stamp: (node: NodeId) => Stamp;
  /** Counts a message that needs no line. */
  readonly fold: () => void;
  /** Describes a node's reply to this client; null if it needs no line. Absent: replies get no lines. */
  readonly answer?: (client: string, detail: Json | undefined) => string | null;
  /** Formats the text of a message in such an event. Absent: it is written unchanged. */
  readonly quote?: (text: string, event: NodeEvent) => string;
}

/** The time, and a node's role and term, at an event. */
export type Stamp = Pick<Line, 'atMs' | 'role' | 'term'>;

/** A line that is written once it is known whether the event changes anything. */
interface Draft {
  readonly who: NodeId;
  readonly kind: Kind;
  readonly text: string;
  readonly as: Stamp;
  /** Null for a line that is always written. Otherwise, repetitions on this link are omitted. */
  readonly link: string | null;
  readonly routine: boolean;
}

export function observer(options: ObserverOptions): Observer {
  const { idiom, view, write, stamp, fold, answer, quote = (text: string) => text } = options;
  const before = new Map<NodeId, NodeView>();
  /** The last message of each link, as it was written. */
  const last = new Map<string, string>();
  const dialogue = makeDialogue();
  let drafts: Draft[] = [];
  const starting = new Set<NodeId>();

  const flush = (isNews: boolean): void => {
    for (const { who, kind, text, as, link, routine } of drafts) {
      if (link !== null) {
        const again = last.get(link) === kind + text;
        if (!routine) last.set(link, kind + text);
        if ((routine || again) && !isNews) {
          fold();
          continue;
        }
      }
      write(who, kind, text, as);
    }
    drafts = [];
  };
  const draft = (who: NodeId, kind: Kind, text: string, summary: MessageSummary | null, link: string | null): void => {
    drafts.push({ who, kind, text, as: stamp(who), link, routine: summary?.routine ?? false });
  };

  return {
    event(event) {
      const { node, kind, name, detail } = event;
      switch (kind) {
        case 'deliver': {
          const summary = idiom.message(detail ?? null);
          const text =
            summary.said === undefined ? summary.text : dialogue.textOf(name, node, summary.text, summary.said);
          if (text === null) fold();
          else
            draft(
              node,
              '←',
              `${name}: ${quote(text, event)}`,
              summary,
              summary.said === undefined ? `${name} ${node}` : null,
            );
          break;
        }
        case 'drop': {
          const summary = idiom.message(detail ?? null);
          draft(node, '×', `to ${name} lost: ${quote(summary.text, event)}`, summary, `${node} ${name}`);
          break;
        }
        case 'start':
          starting.add(node);
          before.set(node, nothingSeen);
          break;
        case 'exit':
          before.delete(node);
          flush(true);
          write(node, '▼', 'is down');
          break;
        case 'crash':
        case 'violation':
          draft(node, '⚡', `${name}: ${typeof detail === 'string' ? detail : JSON.stringify(detail)}`, null, null);
          break;
        case 'log':
          draft(node, '!', name, null, null);
          break;
        case 'reply': {
          const text = answer?.(name, detail) ?? null;
          if (text !== null) draft(node, '.', text, null, null);
          break;
        }
        default:
          break;
      }
    },
    chosen(from, to, summary, kind, word) {
      draft(from, kind, `to ${to} ${word}: ${summary.text}`, summary, `${from} ${to} ${word}`);
    },
    settle() {
      const news: { readonly id: NodeId; readonly kind: Kind; readonly text: string }[] = [];
      for (const [id, was] of before) {
        const is = view(id);
        if (starting.has(id)) news.push({ id, kind: '▲', text: startText(is) });
        else for (const change of changes(was, is, idiom.term)) news.push({ id, ...change });
        before.set(id, is);
      }
      starting.clear();
      // What was sent because of the change comes after it.
      const arrived = drafts.filter(({ kind }) => kind === '←');
      const rest = drafts.filter(({ kind }) => kind !== '←');
      drafts = arrived;
      flush(news.length > 0);
      for (const { id, kind, text } of news) write(id, kind, text);
      drafts = rest;
      flush(false);
    },
  };
}

/** How many distinct requests of a program's polling loop are remembered. */
const roundMax = 6;

/** Filters the traffic between programs, dropping exchanges that repeat earlier ones. */
function makeDialogue() {
  /** For each pair of programs: the recent requests with their responses. */
  const known = new Map<string, Map<string, string>>();
  /** The last request that was omitted. */
  const omitted = new Map<string, string>();
  return {
    /** Null for a repetition. */
    textOf(from: NodeId, to: NodeId, text: string, { about, isAct }: NonNullable<MessageSummary['said']>) {
      const pair = about === null ? `${from} ${to}` : `${to} ${from}`;
      const answers = known.getOrInsertComputed(pair, () => new Map());
      if (about === null) {
        const isNews = isAct || !answers.has(text);
        if (isNews) omitted.delete(pair);
        else omitted.set(pair, text);
        return isNews ? text : null;
      }
      if (answers.get(about) === text) return null;
      answers.delete(about);
      answers.set(about, text);
      for (const oldest of [...answers.keys()].slice(0, -roundMax)) answers.delete(oldest);
      return omitted.get(pair) === about ? `${text} (${about})` : text;
    },
  };
}

function startText({ log }: NodeView): string {
  if (log === null) return 'starts';
  return `starts with ${log.entries.length + log.compacted === 0 ? 'an empty log' : `the log ${logText(log)}`}`;
}

type Change = { readonly kind: Kind; readonly text: string };

function changes(was: NodeView, is: NodeView, term = 'term'): readonly Change[] {
  return [...roleChange(was, is, term), ...logChanges(was.log, is.log), ...commitChange(was, is)];
}

function roleChange(was: NodeView, is: NodeView, term: string): readonly Change[] {
  if (is.role !== was.role && is.role !== null) return [{ kind: '!', text: `is ${is.role}` }];
  if (is.term !== was.term && is.term !== null) return [{ kind: '!', text: `is in ${term} ${is.term}` }];
  return [];
}

/** Longer logs are shown from their end. */
const shownMax = 24;

function shown(entries: readonly string[]): string {
  const text = entries.slice(-shownMax).join(' ');
  return entries.length > shownMax ? `… ${text}` : text;
}

function logChanges(was: LogView | null, is: LogView | null): readonly Change[] {
  if (was === null || is === null) return [];
  const changed: Change[] = [];
  const first = Math.max(was.compacted, is.compacted);
  const old = was.entries.slice(first - was.compacted);
  const now = is.entries.slice(first - is.compacted);
  let same = 0;
  while (same < Math.min(old.length, now.length) && old[same] === now[same]) same++;
  const kept = now.slice(0, same);
  const left = logText({ compacted: first, entries: kept.slice(-shownMax) });
  if (is.compacted > was.compacted) {
    changed.push({ kind: '-', text: `has its first ${is.compacted} entries in a snapshot` });
  }
  if (same < old.length) {
    changed.push({
      kind: '-',
      text: `cuts ${shown(old.slice(same))} off its log, which leaves ${left || 'nothing'}`,
    });
  }
  if (same < now.length) {
    changed.push({
      kind: '+',
      text: `log ${left && `${left} `}| ${shown(now.slice(same))}`,
    });
  }
  return changed;
}

function commitChange(was: NodeView, is: NodeView): readonly Change[] {
  const before = was.committed ?? 0;
  const now = is.committed ?? 0;
  if (now <= before) return [];
  return [{ kind: '✓', text: before + 1 === now ? `commits ${now}` : `commits ${before + 1} to ${now}` }];
}
