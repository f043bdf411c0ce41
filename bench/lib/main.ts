/** `npm run bench -- NAME [arguments]` runs `bench/NAME.ts` or `bench/NAME/run.ts`. Without a name it lists them. */

import { pathToFileURL } from 'node:url';
import { benchmarks } from './benchmarks.ts';

const name = process.argv[2] ?? '--help';
const file = benchmarks.get(name);
if (file === undefined) {
  const usage = `usage: npm run bench -- NAME [arguments]\nnames: ${[...benchmarks.keys()].toSorted().join(', ')}`;
  if (name === '--help') console.log(usage);
  else {
    console.error(`there is no benchmark "${name}"\n${usage}`);
    process.exitCode = 1;
  }
} else {
  // The benchmark gets the command line that it would have as the main module.
  process.argv.splice(1, 2, file);
  await import(pathToFileURL(file).href);
}
