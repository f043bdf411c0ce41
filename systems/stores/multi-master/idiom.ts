/** Formats the multi-master store for reports, as values with their dots. */

import type { Dialect, Idiom, Json } from '../../../src/definitions/protocol.ts';
import type { MasterMessage, MasterState } from './multi-master.ts';
import type { Versions } from './versions.ts';

type Fields = Readonly<Record<string, Json>>;

const toText = ({ siblings }: Versions): string =>
  siblings.map(({ node, number, value }) => `${JSON.stringify(value)} (${node}.${number})`).join(' and ') || 'nothing';

/** A client sends the causal context of its last read of a key with each write. */
const dialect: Dialect = {
  request({ f, key = '', value }, context) {
    const known = (context as Fields | null)?.[key] ?? null;
    return f === 'read' ? { f, key } : { f, key, value: { value, context: known } };
  },
  understood({ f, key = '', value: written }, response, context) {
    if (f !== 'read') return { value: written, context };
    const { values = null, context: known = null } = (response ?? {}) as Fields;
    return { value: values, context: { ...(context as Fields | null), [key]: known } };
  },
};

const dotsOf = ({ siblings }: Versions): string =>
  siblings
    .map(({ node, number }) => `${node}.${number}`)
    .sort()
    .join(' ');

export const idiom: Idiom = {
  glyph: () => '·',
  copies: {
    look: (state) => new Map([...(state as MasterState).versions].map(([key, versions]) => [key, dotsOf(versions)])),
  },
  dialect,
  legend: 'n1.3 is the third write of a key that n1 accepted.',
  message(message) {
    const master = message as unknown as MasterMessage;
    if (master.type === 'state') {
      const { key, versions } = master;
      const text = `${key} is ${toText(versions)}`;
      return {
        kind: 'state',
        text,
        brief: `${key}=${versions.siblings.map(({ value }) => JSON.stringify(value)).join(' ')}`,
        routine: false,
      };
    }
    const text = `I know of ${master.clocks.map(([key]) => key).join(', ') || 'nothing'}`;
    return { kind: 'compare', text, brief: 'compare', routine: true };
  },
};
