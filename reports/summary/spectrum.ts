/** Reads the verdict of the `consistency` checker, which tests many models at once, from `results.json`. */

import type { SpectrumResult, SpectrumVerdict } from '../../checkers/spectrum/spectrum.ts';
import { isObject } from '../../src/core/json.ts';

/** The verdict of the `consistency` checker; null if it is absent or malformed. */
export function spectrumIn(verdicts: Readonly<Record<string, unknown>>): SpectrumVerdict | null {
  const found = verdicts['consistency'];
  if (!isObject(found) || !Array.isArray(found['models']) || !Array.isArray(found['strongest'])) return null;
  return found['models'].every((result) => isObject(result) && typeof result['model'] === 'string')
    ? (found as unknown as SpectrumVerdict)
    : null;
}

/** The title of the model that had to hold. Undefined if none had to, or for the verdict of another checker. */
export function requiredTitle(verdict: unknown): string | undefined {
  const spectrum = spectrumIn({ consistency: verdict });
  return spectrum?.models.find(({ model }) => model === spectrum.promised)?.title;
}

/** Why a model holds or not, in one sentence. */
export function describeReason(
  { valid, reason, follows, followsTitle, explanations = [], evidence }: SpectrumResult,
  models: readonly SpectrumResult[],
): string {
  if (follows === undefined) return explanations[0]?.headline ?? reason ?? evidence?.summary ?? '';
  const title = models.find(({ model }) => model === follows)?.title ?? followsTitle ?? follows;
  return `${valid === true ? 'follows from' : 'fails with'} ${title}`;
}
