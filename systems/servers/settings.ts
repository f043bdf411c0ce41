/** Reads the settings that choose between a few ways to run or call a server. */

import { UsageError } from '../../src/core/errors.ts';
import type { Json } from '../../src/definitions/protocol.ts';
import type { ServerNode } from '../../src/definitions/server-node.ts';
import { sqlVariants, type SqlVariant } from './sql-variants.ts';

/** The first of `values` is the default. Any other value is refused: a misspelt one would test the default. */
export function choiceOf<const Value extends Json>(
  settings: ServerNode['settings'],
  name: string,
  values: readonly Value[],
): Value {
  const chosen = values.find((value) => settings[name] === undefined || value === settings[name]);
  if (chosen !== undefined) return chosen;
  const known = values.map((value) => JSON.stringify(value)).join(', ');
  throw new UsageError(`the setting ${name} must be one of ${known}, not ${JSON.stringify(settings[name])}`);
}

/** What the SQL client leaves out. With `sql=plain`, it sends only upserts and selects by primary key. */
export const omittedSql = (settings: ServerNode['settings']): readonly SqlVariant[] =>
  choiceOf(settings, 'sql', ['varied', 'plain']) === 'plain' ? sqlVariants : [];

/** The value as JSON, with spaces up to the length of the setting `bytes`. */
export const paddedJson = (settings: Parameters<typeof choiceOf>[0], value: unknown): Buffer =>
  Buffer.from(JSON.stringify(value).padEnd(Number(settings['bytes'] ?? 0)));

/** A later write to the same page would repair what a failed sync has lost, so these values are larger than a page. */
export const largeValues = { bytes: 5000 } as const;
