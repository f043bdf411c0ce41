import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

/**
 * The data that is left in the heap after a collection, in MB. Compiled code is left out: after about 500 runs, V8
 * optimises all functions that a run calls once, which adds 2 MB at a stroke.
 */
export function heldMb(): number {
  collect();
  collect();
  const spaces = getHeapSpaceStatistics().filter(({ space_name }) => !/code|trusted/.test(space_name));
  return spaces.reduce((sum, { space_used_size }) => sum + space_used_size, 0) / 2 ** 20;
}
