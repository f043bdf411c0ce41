/** Formats the quorum store for reports, as reads and writes of versions. */

import type { Dialect, Holding, Idiom, Json } from '../../../src/definitions/protocol.ts';
import { isNewer, neverWritten, type QuorumMessage, type QuorumState, type Version } from './messages.ts';
import { fieldsOf } from '../../parts/fields.ts';
import { levels } from './requests.ts';

const formatVersion = ({ time, value }: Version): string =>
  time === 0 ? 'nothing' : `${value === null ? 'deleted' : JSON.stringify(value)} at time ${time}`;
/** Formats a node's version for the table. */
const formatCell = (version: Version): string =>
  version.value === null ? `the deletion at time ${version.time}` : formatVersion(version);
const brief = ({ time, value }: Version): string =>
  time === 0 ? '–' : `${value === null ? 'deleted' : JSON.stringify(value)} t${time}`;

const isLevel = (value: Json | undefined): boolean => levels.some((level) => level === value);

/**
 * Scenario clients may specify a level: `'one'` for a read, `[5, 'one']` for a write. The result then includes the
 * level that was used: `[5, 'one']`.
 */
function leveled(f: string, requested: Json): { readonly value?: Json; readonly level?: Json } {
  if (f === 'read') return isLevel(requested) ? { level: requested } : {};
  const [value = null, level] = Array.isArray(requested) ? (requested as readonly Json[]) : [];
  return level !== undefined && isLevel(level) ? { value, level } : { value: requested };
}

const dialect: Dialect = {
  request: ({ f, key, value }) => ({ f, ...(key === undefined ? {} : { key }), value: leveled(f, value) }),
  understood({ f, value: requested }, response, context) {
    const { value = null, level = null } = fieldsOf(response);
    if (leveled(f, requested).level !== undefined) return { value: [value, level], context };
    return { value: f === 'read' ? value : requested, context };
  },
};

export const idiom: Idiom = {
  glyph: () => '·',
  copies: {
    look: (state) => new Map([...(state as QuorumState).versions].map(([key, { time, by }]) => [key, `${time} ${by}`])),
    keepers: (state, key) => (state as QuorumState).replicasOf(key),
  },
  holdings: {
    place: 'key',
    labels: { decided: 'on disk', undecided: 'only in memory, not yet synced' },
    legend:
      'A cell is the version of the key that the node has, by its time; filled: it is on its disk, and survives a power failure.',
    look(state, _most, disk) {
      const { versions } = state as QuorumState;
      const places = new Map<string, readonly Holding[]>();
      const durable = (disk?.values ?? new Map()) as ReadonlyMap<string, Version>;
      for (const [key, stored] of durable) {
        // The key is on disk, but the node has dropped it from memory and never returns it.
        const what = `${formatCell(stored)} on disk and nothing in memory`;
        if (!versions.has(key))
          places.set(key, [{ what, round: `t${stored.time}`, isDecided: true, isForgotten: true }]);
      }
      for (const [key, version] of versions) {
        const stored = durable.get(key) ?? neverWritten;
        places.set(key, [
          { what: formatCell(version), round: `t${version.time}`, isDecided: !isNewer(version, stored) },
        ]);
      }
      return { from: 0, places };
    },
  },
  dialect,
  legend: 't7 is the time of a version: the newest wins.',
  message(message) {
    const quorum = message as unknown as QuorumMessage;
    const { type: kind } = quorum;
    switch (quorum.type) {
      case 'ask':
        return { kind, text: `what do you have of ${quorum.key}?`, brief: `${quorum.key}?`, routine: false };
      case 'have':
        return {
          kind,
          text: `I have ${formatVersion(quorum.version)}`,
          brief: `has ${brief(quorum.version)}`,
          routine: false,
        };
      case 'store': {
        const { key, version } = quorum;
        return {
          kind,
          text: `store ${key} = ${formatVersion(version)}`,
          brief: `${key}=${brief(version)}`,
          routine: false,
        };
      }
      case 'stored':
        return { kind, text: 'it is stored', brief: 'stored', routine: false };
      case 'compare': {
        const text = `I have ${quorum.stamps.map(([key, time]) => `${key} of time ${time}`).join(', ') || 'nothing'}`;
        return { kind, text, brief: 'compare', routine: true };
      }
    }
  },
};
