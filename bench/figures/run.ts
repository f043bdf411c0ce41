/** `npm run bench -- figures`: measures the figures of docs/evidence, and writes them there. See ../README.md. */

import { mkdirSync, rmSync } from 'node:fs';
import { cpus } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Argument, Command } from 'commander';
import { messageOf } from '../../src/core/errors.ts';
import { packageRoot } from '../../src/core/package.ts';
import { originOf } from '../lib/origin.ts';
import { publish, questions, readMeasurements, type Measurement } from './pages.ts';
import type { Context, Question } from './question.ts';

const command = new Command('npm run bench -- figures')
  .addArgument(new Argument('[questions...]', 'by default all').choices(Object.keys(questions)))
  .option('--prepare', 'download and build what the questions need, and measure nothing')
  .option('--again', 'also measure the questions that have a result of this release')
  .option('--trial <dir>', 'use tiny inputs, and write the results and the pages into this folder')
  .parse();
const flags = command.opts<{ readonly prepare?: true; readonly again?: true; readonly trial?: string }>();
const root = resolve(flags.trial ?? packageRoot);
if (flags.trial !== undefined && root === resolve(packageRoot))
  command.error('--trial would replace the published figures: name another folder than the checkout.');
const origin = await originOf(packageRoot);

/** Unlike the load average, this does not include the question that has just ended. */
async function idlePercent(): Promise<number> {
  const idleMs = (): number => cpus().reduce((sum, { times }) => sum + times.idle, 0);
  const [before, start] = [idleMs(), performance.now()];
  await sleep(1000);
  return Math.min(100, Math.round((100 * (idleMs() - before)) / (cpus().length * (performance.now() - start))));
}

async function measure(name: string, question: Question, context: Context): Promise<Measurement> {
  const idleBefore = await idlePercent();
  const start = performance.now();
  const answer = await question.measure(context);
  return {
    name,
    ...origin,
    date: new Date().toISOString().slice(0, 10),
    cores: cpus().length,
    node: process.versions.node,
    seconds: Math.round((performance.now() - start) / 1000),
    idlePercent: [idleBefore, await idlePercent()],
    method: context.isTrial ? 'This was a trial on a tiny input.' : question.method,
    ...answer,
  };
}

/** Returns what to print. */
async function answer(name: string, question: Question): Promise<string> {
  const context = { folder: join(root, 'store/figures', origin.commit, name), isTrial: flags.trial !== undefined };
  if (flags.again) rmSync(context.folder, { recursive: true, force: true });
  mkdirSync(context.folder, { recursive: true });
  if (flags.prepare) {
    await question.prepare?.(context);
    return 'Prepared.';
  }
  if (!flags.again && readMeasurements(root).some((one) => one.name === name && one.release === origin.release))
    return `Already measured with ${origin.release}; --again repeats it.`;
  const measurement = await measure(name, question, context);
  publish(root, [...readMeasurements(root).filter((one) => one.name !== name), measurement]);
  const { result, seconds, idlePercent: idle } = measurement;
  return `${result}\n\nTook ${seconds} s with Clew ${origin.release}; idle before and after: ${idle.join(' %, ')} %.`;
}

const failed: string[] = [];
for (const [name, question] of Object.entries(questions)) {
  if (command.args.length > 0 && !command.args.includes(name)) continue;
  console.log(`## ${name}\n`);
  try {
    console.log(`${await answer(name, question)}\n`);
  } catch (thrown) {
    console.error(`FAILED: ${name}: ${messageOf(thrown)}\n`);
    failed.push(name);
  }
}
if (failed.length > 0) command.error(`These questions failed: ${failed.join(', ')}.`);
