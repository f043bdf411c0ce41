/** Generators: the combinators, and what counts as a generator. */

export type { Context, Generator, Invocation, Step, Thread } from './generator.ts';
export { limit, processLimit } from './bounds.ts';
export { any, flipFlop, mix, type MixOptions, type Salted } from './choice.ts';
export { weighted, zipf } from './distributions.ts';
export { eachNode, independentKeys, reserve } from './groups.ts';
export { lift, nothing, sleep, type GeneratorLike, type Make, type Template } from './lift.ts';
export { cycle, phases, repeat, synchronize } from './sequence.ts';
export { stateful, type StatefulOptions } from './stateful.ts';
export { clients, eachThread, onThreads } from './threads.ts';
export { delay, stagger, timeLimit } from './time.ts';
export { filter, map } from './transform.ts';
export { untilOk } from './until-ok.ts';
