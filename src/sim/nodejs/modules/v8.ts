/** `node:v8` with fixed heap statistics, because real memory use is not deterministic. */

import { promiseHooks } from './async-hooks.ts';
import { unshared } from '../../os/isolation/shared.ts';
import { real, refusing, type Module } from './refused.ts';

type Sizes = Readonly<Record<string, number | string>>;

const sizes: Sizes = {
  total_heap_size: 5e7,
  total_physical_size: 5e7,
  used_heap_size: 3e7,
  heap_size_limit: 4e9,
  total_available_size: 4e9,
  malloced_memory: 1e6,
  peak_malloced_memory: 1e6,
  external_memory: 1e6,
  space_size: 4e6,
  space_used_size: 3e6,
  space_available_size: 1e6,
  physical_space_size: 4e6,
  code_and_metadata_size: 2e6,
  bytecode_and_metadata_size: 1e6,
};

/** The same fields as in Node, with fixed values. */
const fixed = (actual: Sizes): Sizes =>
  Object.fromEntries(
    Object.entries(actual).map(([name, value]) => [name, typeof value === 'string' ? value : (sizes[name] ?? 0)]),
  );

export function v8(): Module {
  const own = real('v8');
  const ask = (name: string): unknown => (own[name] as () => unknown)();
  return {
    ...own,
    promiseHooks,
    startupSnapshot: unshared({
      ...refusing('v8.startupSnapshot', own['startupSnapshot'] as Module),
      isBuildingSnapshot: () => false,
    }),
    getHeapCodeStatistics: () => fixed(ask('getHeapCodeStatistics') as Sizes),
    getHeapStatistics: () => fixed(ask('getHeapStatistics') as Sizes),
    getHeapSpaceStatistics: () => (ask('getHeapSpaceStatistics') as readonly Sizes[]).map(fixed),
  };
}
