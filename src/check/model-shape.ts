/** Checks the shape of a user's model, which no compiler may have seen. */

import type { Model } from '../../checkers/models/model.ts';
import { isObject } from '../core/json.ts';

export const isModel = (value: unknown): value is Model<unknown> =>
  isObject(value) && 'init' in value && typeof value['step'] === 'function';

/** A step with Porcupine's signature never returns `impossible`, so every history would pass. */
export const signatureProblem = ({ step }: Model<unknown>): string | null =>
  step.length > 2
    ? `the model's step takes ${step.length} arguments: write step(state, { input, output, outcome }), and return the next state or impossible`
    : null;
