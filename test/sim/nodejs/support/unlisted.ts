/** Prints what this Node.js has and the lists lack. It runs in a process of its own, to which no test runner has added. */

import { builtinModules } from 'node:module';
import { real } from '../../../../src/sim/nodejs/modules/refused.ts';
import { globalLists } from '../../../../src/sim/nodejs/support/globals.ts';
import { globalAt, unlistedIn } from '../../../../src/sim/nodejs/support/index.ts';
import { moduleLists } from '../../../../src/sim/nodejs/support/modules.ts';

const modules = builtinModules.map((name) => name.replace(/^node:/, ''));
const lacking = (owner: string, object: object) => unlistedIn(owner, object).map((name) => `${owner}.${name}`);

process.stdout.write(
  JSON.stringify([
    ...Object.keys(globalLists).flatMap((path) => lacking(path, globalAt(path))),
    ...modules.flatMap((name) => (name in moduleLists ? lacking(name, real(name)) : [name])),
  ]),
);
