/**
 * `npm run bench -- fixes [CASE…]`: is a known bug called gone only after its real fix? For each case, a default campaign
 * finds the bug, its run is shrunk, and `clew keep` measures it. `clew replay` then checks that file on the bad version
 * with one more log line, on the bad version with verbose logging, and on the fixed version. All budgets are the defaults.
 */

import { existsSync, globSync } from 'node:fs';
import { cp, readFile, rm, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { Command } from 'commander';
import { execa } from 'execa';
import { messageOf } from '../src/core/errors.ts';
import { readPlan } from '../src/store/read-plan.ts';
import { runCampaign, shortRun, shrinkFailure } from './known-bugs/campaign.ts';
import { isTheBug, readCases, selectCases, type Case } from './known-bugs/cases.ts';
import { install } from './known-bugs/install.ts';

interface Edit {
  readonly file: string;
  readonly from: string;
  readonly to: string;
}
type Edits = Readonly<Record<'log line' | 'verbose', Edit>>;

const insert = (file: string, after: string, text: string): Edit => ({ file, from: after, to: after + text });
const goLogLine = insert('main.go', 'func main() {\n', '\tprintln("starting")\n');
/** These services have no log levels, so each request first waits for a line in a file. */
const express: Edits = {
  'log line': insert('server.mjs', "import express from 'express';\n", "console.log('starting');\n"),
  verbose: insert(
    'server.mjs',
    'express()',
    ".use(({ method, url }, _, next) => process.getBuiltinModule('fs').appendFile('/tmp/debug.log', `${method} ${url}\\n`, next))",
  ),
};

/** Chosen for their low cost and their different faults, before any was measured. */
const edits: Readonly<Record<string, Edits>> = {
  'write-file-atomic-order': express,
  'connect-redis-284': express,
  'rate-limit-redis-144': express,
  'pond-108': {
    'log line': goLogLine,
    verbose: insert('main.go', 'group.Submit(func() { ', 'log.Println("adding", i); '),
  },
  'etcd-14370': { 'log line': goLogLine, verbose: insert('etcd.mjs', "'data-dir': 'data',", " 'log-level': 'debug',") },
  'nats-4320': {
    'log line': goLogLine,
    verbose: insert('main.go', 'ProcessConfigFile("nats.conf")\n', '\toptions.Debug, options.Trace = true, true\n'),
  },
  'hashicorp-raft-695': { 'log line': goLogLine, verbose: { file: 'main.go', from: '"info"', to: '"debug"' } },
};
/** It is costly and has no fix, so it runs only if it is named. */
const extra = 'hashicorp-raft-695';

const path = (text: string): string => resolve(text);
const userCache = process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache');
const command = new Command('npm run bench -- fixes')
  .argument('[cases...]', `of ${Object.keys(edits).join(', ')} (default: all but the last)`)
  .option('--cache <dir>', 'where the versions are installed', path, join(userCache, 'clew-known-bugs'))
  .option('--rates', 'also measure the failure rate after each harmless edit')
  .parse();
const flags = command.opts<{ readonly cache: string; readonly rates?: true }>();
if (process.platform !== 'linux') command.error('This benchmark reads CPU times from /proc: run it on Linux.');
const names = command.args.length > 0 ? command.args : Object.keys(edits).filter((name) => name !== extra);
for (const name of names) if (!Object.hasOwn(edits, name)) command.error(`There are no edits for ${name}.`);

const checkout = resolve(import.meta.dirname, '..');
const interrupt = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => interrupt.abort());
const cancelSignal = interrupt.signal;

/** Runs Clew in a project, and appends its output to the file beside that. */
async function clew(project: string, ...words: readonly string[]) {
  const args = [join(checkout, 'src/cli/clew.mjs'), ...words, '--system', './system.clew.mjs'];
  const log = { file: `${project}.txt`, append: true };
  const options = { cwd: project, reject: false, cancelSignal, stdout: ['pipe', log], stderr: ['pipe', log] } as const;
  const { exitCode, stdout, stderr } = await execa(process.execPath, args, options);
  if (exitCode === undefined || exitCode > 2) throw new Error(`${words.join(' ')}: ${stderr.slice(-500)}`);
  return { exitCode, stdout };
}

async function keep(project: string, run: string): Promise<string> {
  const { stdout } = await clew(project, 'keep', run);
  return /\d+ of \d+ variations of its (?:schedule|original run)/.exec(stdout)?.[0] ?? 'no variation failed';
}

async function replay(project: string, file: string, store: string) {
  const { exitCode, stdout } = await clew(project, 'replay', file, '--store', store);
  const conclusion = /^".*" ((?:is gone|is not fixed|did not show|may still be there).*)$/m.exec(stdout)?.[1];
  const text =
    conclusion?.replace(/(?<=is not fixed.*) with ".*/, '') ?? (exitCode === 1 ? 'the schedule fails' : null);
  if (text === null) throw new Error(`replay gave no conclusion: ${stdout.slice(-500)}`);
  return { isGone: exitCode === 0, text };
}

async function apply({ file, from, to }: Edit, project: string): Promise<void> {
  const source = await readFile(join(project, file), 'utf8');
  if (!source.includes(from)) throw new Error(`${file} does not contain ${from}`);
  await writeFile(
    join(project, file),
    source.replace(from, () => to),
  );
  if (!file.endsWith('.go') || !existsSync(join(project, 'env/bin'))) return;
  const build = ['build', '-trimpath', '-ldflags=-s -w', '-o', 'env/bin/', '.'];
  await execa('go', build, { cwd: project, env: { CGO_ENABLED: '0' }, cancelSignal });
}

async function measure(one: Case) {
  const folder = join(flags.cache, one.name, 'fixes');
  const [project, store] = [join(folder, 'project'), join(folder, 'campaign')];
  /** Each version is at the same path, as it is for its author. */
  const switchTo = async (side: 'bad' | 'fixed'): Promise<void> => {
    const installed = await install(one, side, flags.cache, checkout);
    await rm(project, { recursive: true, force: true });
    await cp(installed, project, { recursive: true, preserveTimestamps: true, verbatimSymlinks: true });
  };
  await rm(folder, { recursive: true, force: true });
  await switchTo('bad');
  if (one.group === 'go') await shortRun(checkout, project, store);
  const options = { checkout, project, store, firstSeed: 1, budgetSeconds: one.group === 'replicated' ? 300 : 120 };
  const { bug } = await runCampaign(one, options, cancelSignal);
  if (bug === null) throw new Error('the campaign did not find the bug');
  if ((await shrinkFailure(options, bug, cancelSignal)) === null) throw new Error(`see ${store}/shrinking.txt`);
  const rate = await keep(project, join(store, globSync('*/campaign-*/shrunk', { cwd: store }).join()));
  const file = join(folder, 'regression.json');
  await cp(join(project, globSync('clew-regressions/*/*.json', { cwd: project }).join()), file);

  const { found } = await readPlan(file);
  if (found === undefined || !isTheBug(one, found))
    throw new Error(`shrinking arrived at another failure: ${found?.reason}`);

  const harmless = [];
  for (const edit of Object.values(edits[one.name] ?? {})) {
    await switchTo('bad');
    await apply(edit, project);
    const { isGone, text } = await replay(project, file, join(folder, 'store'));
    harmless.push({ isGone, text: flags.rates ? `${text} (${await keep(project, file)})` : text });
  }
  if (one.fixed === null) return { rate, harmless, fix: null };
  await switchTo('fixed');
  return { rate, harmless, fix: await replay(project, file, join(folder, 'store')) };
}

console.log(
  '| case | failed with the bug | one more log line | verbose logging | the real fix |\n| - | - | - | - | - |',
);
const totals = { wronglyGone: 0, fixes: 0, accepted: 0, broken: 0 };
for (const one of selectCases(readCases(join(import.meta.dirname, 'known-bugs')), names)) {
  if (one.fixed !== null) totals.fixes++;
  try {
    const { rate, harmless, fix } = await measure(one);
    if (harmless.some(({ isGone }) => isGone)) totals.wronglyGone++;
    if (fix?.isGone === true) totals.accepted++;
    console.log(`| ${[one.name, rate, ...harmless.map(({ text }) => text), fix?.text ?? 'none'].join(' | ')} |`);
  } catch (thrown) {
    if (cancelSignal.aborted) command.error('Interrupted.', { exitCode: 130 });
    totals.broken++;
    console.log(`| ${one.name} | not measured: ${messageOf(thrown).replaceAll('\n', ' ')} | | | |`);
  }
}
const { wronglyGone, fixes, accepted, broken } = totals;
console.log(
  `\nCalled gone after a harmless edit: ${wronglyGone} of ${names.length - broken} bugs. Accepted: ${accepted} of ${fixes} real fixes.`,
);
if (wronglyGone > 0 || broken > 0 || accepted < Math.floor((5 / 6) * fixes)) process.exitCode = 1;
