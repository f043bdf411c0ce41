/**
 * Completes a system's idiom (how its nodes and messages are shown) with defaults for everything that it leaves out.
 */

import type {
  Dialect,
  Idiom,
  Json,
  LogView,
  MessageSummary,
  NodeView,
  ObservedNode,
  System,
} from '../../definitions/protocol.ts';
import { isLeading } from '../../core/roles.ts';

export interface CompleteIdiom extends Omit<Idiom, 'look' | Speech>, Required<Pick<Idiom, Speech>> {
  look(node: ObservedNode): NodeView;
}
type Speech = 'glyph' | 'message' | 'dialect';

export const nothingSeen: NodeView = { role: null, leads: false, term: null, log: null, committed: null };

/** `1 1 2`, or `(10) 2 2` if the first ten entries exist only in a snapshot. */
export function logText({ compacted, entries }: LogView): string {
  return [...(compacted > 0 ? [`(${compacted})`] : []), ...entries].join(' ');
}

/** How `system` is shown. */
export function idiomOf({ idiom = {} }: Pick<System, 'idiom'>): CompleteIdiom {
  return { ...plain, ...idiom, look: (node) => ({ ...plain.look(node), ...idiom.look?.(node) }) };
}

type Fields = Readonly<Record<string, Json>>;

const fieldsOf = (value: Json): Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Fields) : {};

/**
 * Sends the value as it is, without context. The result is the system's response, or the sent value if the response is
 * a bare `ok`.
 */
const plainDialect: Dialect = {
  request: ({ f, key, value }) => ({ f, ...(key === undefined ? {} : { key }), ...(value === null ? {} : { value }) }),
  understood: ({ value: sent }, value) => ({ value: value === undefined ? sent : value, context: null }),
};

const textMax = 100;

/** Idempotent requests in HTTP, Redis and SQL. */
const repeatable =
  /^(?:M?GET|HEAD|OPTIONS|EXISTS|P?TTL|P?EXPIRE|SET|HM?GET|HGETALL|HSET|SMEMBERS|[LZ]RANGE|ZCARD|LLEN|SELECT)\b/i;
const briefMax = 30;

/** Programs exchange text. In the trace, a request is a string, and a response also carries its request. */
function describeText(text: string, about: string | null): MessageSummary {
  const [kind = ''] = text.split(' ', 1);
  const brief = text.length > briefMax ? `${text.slice(0, briefMax - 1)}…` : text;
  return { kind, text, brief, routine: false, said: { about, isAct: about === null && !repeatable.test(text) } };
}

function describeMessage(message: Json): MessageSummary {
  if (typeof message === 'string') return describeText(message, null);
  const { type, ...rest } = fieldsOf(message);
  const { text: said, about, undecodedBytes, words } = rest;
  if (typeof undecodedBytes === 'number' && typeof words === 'string') {
    const summary = `${undecodedBytes} B ${words}`.trim();
    return { kind: 'binary', text: summary, brief: summary, routine: true };
  }
  if (type === undefined && typeof said === 'string' && typeof about === 'string') return describeText(said, about);
  const kind = typeof type === 'string' ? type : 'message';
  const text = Object.keys(rest).length === 0 ? '' : ` ${JSON.stringify(rest)}`;
  const term = ['term', 'view', 'epoch', 'ballot'].map((name) => rest[name]).find((value) => typeof value === 'number');
  return {
    kind,
    text: kind + (text.length > textMax ? `${text.slice(0, textMax)}…` : text),
    brief: kind.replaceAll('-', ' ') + (term === undefined ? '' : `, t${String(term)}`),
    routine: false,
  };
}

const numberOf = (value: Json | undefined): number | null => (typeof value === 'number' ? value : null);

/**
 * The default idiom: role, term and commit index come from the probes of these names, and messages are labelled by
 * their `type`.
 */
export const plain: CompleteIdiom = {
  look({ probes }) {
    const role = probes.get('role');
    return {
      role: typeof role === 'string' ? role : null,
      leads: isLeading(role),
      term: numberOf(probes.get('term')),
      log: null,
      committed: numberOf(probes.get('commit')),
    };
  },
  glyph: (role) => (role === 'leader' ? '●' : role === 'follower' ? '○' : role.slice(0, 1)),
  message: describeMessage,
  dialect: plainDialect,
};
