/** What `clew test` prints without a system: the bundled ones by family, with their guarantees, and examples. */

import { byFamily, familyOf, familyTitles, guaranteeOf } from '../definitions/families.ts';
import { servers, systems } from '../../systems/index.ts';
import { clewCommand } from '../core/shell.ts';
import { listText } from './catalogue.ts';

export function systemOverview(): string {
  const rows = byFamily(systems).map((system) => ({
    name: system.name,
    description: guaranteeOf(system),
    chapter: familyTitles[familyOf(system)],
  }));
  const test =
    process.env['npm_lifecycle_event'] === 'test:jepsen' ? 'npm run test:jepsen --' : `${clewCommand()} test`;
  return `${listText(rows, true)}

Real servers, which have to be installed
  ${servers.map(({ name }) => name).join(', ')}

Examples
  ${test} raft
  ${test} causal-store --faults partition,clock
  ${test} ./my-system.clew.ts
`;
}
