/** A user's project: the template of `init --cluster`, filled in for store.mjs, with further edits. */

import { copyFileSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { DoctorJson } from '../../../src/cli/doctor-system.ts';
import { clew } from '../../cli/clew.ts';

export type Edits = Readonly<Record<string, string>>;
export const definition = './cluster.clew.ts';

export async function project(parent: string, edits: Edits = {}): Promise<string> {
  const folder = mkdtempSync(join(parent, 'store-'));
  await clew(['init', '--cluster', folder]);
  const [server, file] = [join(folder, 'store.mjs'), join(folder, definition)];
  copyFileSync(join(import.meta.dirname, 'store.mjs'), server);
  let text = readFileSync(file, 'utf8');
  for (const [before, after] of Object.entries({ "'my-server',": `'node', ${JSON.stringify(server)},`, ...edits })) {
    expect(text).toContain(before);
    text = text.replace(before, () => after);
  }
  writeFileSync(file, text);
  return folder;
}

export async function doctor(folder: string, cluster = 'sim', system = definition, options: readonly string[] = []) {
  const ran = await clew(
    ['doctor', system, '--cluster', cluster, '--seed', '1', '--json', ...options],
    {},
    undefined,
    folder,
  );
  expect(ran.stdout, ran.stderr).not.toBe('');
  const report = JSON.parse(ran.stdout) as DoctorJson;
  expect(ran.code).toBe(report.exitCode);
  return {
    ...report,
    problems: report.steps.filter(({ fix, status }) => fix !== undefined || status === 'failed'),
    names: (wanted: string) => report.steps.flatMap(({ name, status }) => (status === wanted ? name : [])),
  };
}
