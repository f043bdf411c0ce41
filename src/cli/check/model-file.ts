/** `clew check --model ./model.ts`: loads a model of the user's own. */

import { statSync } from 'node:fs';
import { parse, resolve } from 'node:path';
import type { Model } from '../../../checkers/models/model.ts';
import { isModel, signatureProblem } from '../../check/model-shape.ts';
import { UsageError } from '../../core/errors.ts';
import { importModule } from '../../runner/resolve/load-module.ts';

const example = 'export default { init: 0, step(state, { f, input, output, outcome }) { … } }';

/** `argument` is a path, and may end with `#` and the name of an export. Throws a UsageError unless that is a model. */
export async function loadModel(argument: string): Promise<Model<unknown>> {
  const [, path = argument, wanted] = /^(.*)#([\w$]+)$/s.exec(argument) ?? [];
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true) throw new UsageError(`no such model file: ${path}`);
  const exports = await importModule(resolve(path));
  const name = wanted ?? chooseExport(path, exports);
  if (!(name in exports)) {
    const others = Object.keys(exports).join(', ') || 'nothing';
    throw new UsageError(`${path} does not export "${name}" (it exports ${others}): write ${example}`);
  }
  const model = exports[name];
  if (!isModel(model))
    throw new UsageError(`the export "${name}" of ${path} is not an object with "init" and "step": write ${example}`);
  const problem = signatureProblem(model);
  if (problem !== null) throw new UsageError(`${path}: ${problem}`);
  if (typeof model.name === 'string') return model;
  const label = { name: ['default', 'model'].includes(name) ? parse(path).name : name };
  // A copy would lose the methods of a class.
  return Object.isExtensible(model) ? Object.assign(model, label) : { ...model, ...label };
}

/** The default export, `model`, or the only model. Without any model, the export that was probably meant to be one. */
function chooseExport(path: string, exports: Readonly<Record<string, unknown>>): string {
  const names = Object.keys(exports);
  const models = names.filter((name) => isModel(exports[name]));
  const candidates = models.length > 0 ? models : names;
  const usual = ['default', 'model'].find((name) => candidates.includes(name));
  if (usual !== undefined) return usual;
  const [first = 'default'] = candidates;
  if (models.length > 1)
    throw new UsageError(`${path} exports the models ${models.join(', ')}: choose one, as in --model ${path}#${first}`);
  return candidates.length === 1 ? first : 'default';
}
