// `node main.mjs CASE [SEEDS]`, in an installed version, plays the case's scenario with each seed until one fails.
import { pathToFileURL } from 'node:url';
import { play as scenario } from '../../../src/search/scenario/play.ts';

const seeds = Number(process.argv[3] ?? 12);
const { default: play } = await import(`./${process.argv[2]}.mjs`);
const { system } = await import(pathToFileURL('system.clew.mjs').href);
let result;
for (let seed = 1; seed <= seeds; seed++) {
  try {
    const { transcript } = await scenario({ system, seed, simulator: { os: { rareGoCollections: true } } }, play);
    result = `${seed} seeds pass\n\n${transcript}`;
  } catch (thrown) {
    // Other errors, such as a server that does not start, say nothing about the bug.
    result = `seed ${seed} ${thrown.name === 'ScenarioError' ? 'fails' : 'has no verdict'}: ${thrown.message}`;
    break;
  }
}
// Simulated programs may have left handles open.
process.stdout.write(`${result}\n`, () => process.exit());
