/** The reference has a row for each field of the types that users implement. */

import { readFileSync } from 'node:fs';
import { expect, expectTypeOf, it } from 'vitest';
import { packageRoot } from '../../src/core/package.ts';
import type { Json, ServerStatus, ServerSystem } from '../../src/public/system.ts';

const read = (path: string): string => readFileSync(`${packageRoot}${path}`, 'utf8');

function fieldsOf(source: string, type: string): readonly string[] {
  const [body = ''] = new RegExp(`^export (?:interface|type) ${type} [^]*?^}`, 'm').exec(read(source)) ?? [];
  return body.match(/(?<=^ {2}(?:readonly )?)\w+(?=\??[:(])/gm) ?? [];
}

/** The names in the first column of the tables below a heading. */
function documentedIn(page: string, heading: string): readonly string[] {
  const sections = read(`docs/reference/${page}`).split(/^## /m);
  const cells = sections.find((section) => section.startsWith(`${heading}\n`))?.match(/^\|[^|]+/gm) ?? [];
  return cells.flatMap((cell) => cell.match(/(?<=`|`\w+\.)\w+/g) ?? []);
}

it.each([
  ['ServerStatus', 'systems/server-status.ts', 'definitions.md', 'The status of a node'],
  ['Workload', 'src/workloads/workload.ts', 'extensions.md', 'A workload'],
  ['FaultKind', 'nemesis/fault.ts', 'extensions.md', 'A fault'],
])('each field of %s is documented', (type, source, page, heading) => {
  const fields = fieldsOf(source, type);
  const documented = documentedIn(page, heading);
  expect(fields.length).toBeGreaterThan(10);
  expect(fields.filter((field) => !documented.includes(field))).toEqual([]);
});

it.each(['Protocol<Message>', 'Env<Message>', 'Disk'])('each member of %s is documented', (type) => {
  const members = fieldsOf('systems/protocol.ts', type);
  const documented = documentedIn('extensions.md', 'A node');
  expect(members.length).toBeGreaterThan(4);
  expect(members.filter((member) => !documented.includes(member))).toEqual([]);
});

// The type checker judges these.
type Returned = Awaited<ReturnType<NonNullable<ServerSystem['status']>>>;
expectTypeOf<ServerStatus>().toExtend<Returned>();
expectTypeOf<ServerStatus & { lag: number }>().toExtend<Returned>();
expectTypeOf<Record<string, Json>>().toExtend<Returned>();
expectTypeOf<{ term: string }>().toExtend<Returned>();
expectTypeOf<{ term: string }>().not.toExtend<ServerStatus>();
