/**
 * The spectrum with the models that were released. Programs may switch over all of them, so these types can't grow.
 * Verdicts mention a later model only if it was requested, which these types rule out.
 */

import { boundedLevels } from '../../checkers/spectrum/bounded-levels.ts';
import * as lattice from '../../checkers/spectrum/lattice.ts';
import * as spectrum from '../../checkers/spectrum/spectrum.ts';
import type { ConvergenceVerdict } from '../../checkers/eventual/convergence.ts';
import type { StrongEventualVerdict } from '../../checkers/eventual/strong-eventual.ts';
import type { ViolationExplanation } from '../../checkers/explanation/explained.ts';
import type { LinearizableVerdict } from '../../checkers/linearizability/verdict.ts';
import type * as levels from '../../checkers/transactions/levels.ts';
import type { DescribedChecker } from '../../checkers/verdict.ts';
import type { HistoryColumns } from '../history/columns.ts';
import type { History } from '../history/operation.ts';

const laterModels = ['read-after-write', 'monotonic-atomic-view', ...boundedLevels.map(({ model }) => model)] as const;
type LaterModel = (typeof laterModels)[number];

export type SpectrumModel = Exclude<lattice.SpectrumModel, LaterModel>;
export type IsolationLevel = Exclude<levels.IsolationLevel, LaterModel>;

interface ReleasedExplanation extends ViolationExplanation {
  readonly model: Exclude<ViolationExplanation['model'], LaterModel>;
}

export interface SpectrumResult extends spectrum.SpectrumResult {
  readonly model: SpectrumModel;
  readonly follows?: SpectrumModel;
  readonly explanations?: readonly ReleasedExplanation[];
  readonly evidence?: LinearizableVerdict | ConvergenceVerdict | StrongEventualVerdict;
}

export interface SpectrumVerdict extends spectrum.SpectrumVerdict {
  readonly models: readonly SpectrumResult[];
  readonly strongest: readonly SpectrumModel[];
  readonly promised: SpectrumModel | null;
}

export interface SpectrumOptions extends spectrum.SpectrumOptions {
  readonly history?: History;
  readonly only?: readonly SpectrumModel[];
  readonly also?: SpectrumModel | null;
}

/** Looks up a model by name, ignoring case and accepting spaces (`SNAPSHOT ISOLATION`); null if there is none. */
export function spectrumModelNamed(name: string): SpectrumModel | null {
  const model = lattice.spectrumModelNamed(name);
  return laterModels.some((later) => later === model) ? null : (model as SpectrumModel | null);
}

export const checkSpectrum = spectrum.checkSpectrum as (
  columns: HistoryColumns,
  options?: SpectrumOptions,
) => SpectrumVerdict;

/** Says which models the history satisfies; invalid only where `atLeast` does not hold. */
export const consistency = spectrum.consistency as unknown as (
  atLeast: SpectrumModel | null,
  options?: Omit<SpectrumOptions, 'history'>,
) => DescribedChecker<SpectrumVerdict>;
