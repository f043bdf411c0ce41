/** The limits of images and compose projects. `docs/guides/compose.md` states them. */

import { UsageError } from '../../core/errors.ts';

const limits = {
  /** A cluster's network is a /24. */
  containers: 200,
  'bytes of YAML': 2_000_000,
  'YAML keys and values': 50_000,
  'YAML tokens': 500_000,
  'levels of nested YAML': 64,
  'levels of nested indexes': 8,
  'entries in its indexes': 10_000,
  'bytes of manifests and configurations': 128_000_000,
  layers: 500,
  /** Trees are copied and stored recursively. */
  'levels of folders': 256,
};

/** Throws a UsageError that names the subject and the limit. */
export function checkLimit(subject: string, count: number, unit: keyof typeof limits): void {
  if (count > limits[unit])
    throw new UsageError(
      `${subject} exceeds the limit of ${limits[unit].toLocaleString('en-US')} ${unit} (docs/guides/compose.md#limits)`,
    );
}
