/**
 * Writes which popular packages run in the simulator into docs/reference/nodejs.md: `npm run docs:packages`, on Linux. The service for each has
 * to answer there what it answers in Node.js. What is installed for that is no part of Clew.
 */

import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { format } from 'prettier';
import { serverCluster } from '../../src/cluster/servers/cluster.ts';
import { packageRoot } from '../../src/core/package.ts';
import { loadNeeds } from '../../src/sim/programs/scripts.ts';
import { servicePlatform } from '../../src/sim/programs/platform.ts';
import { neededBy, simulatedForm, type NeededServer } from '../../src/definitions/server.ts';
import { folder, systemFor } from './packages.clew.ts';

type Groups = Readonly<Record<string, Readonly<Record<string, unknown>>>>;

const mark = 'answer ';
const waitMs = 60_000;

function install(): void {
  mkdirSync(folder, { recursive: true });
  copyFileSync(join(import.meta.dirname, 'packages.json'), join(folder, 'package.json'));
  copyFileSync(join(import.meta.dirname, 'services.mjs'), join(folder, 'services.mjs'));
  execFileSync('npm', ['install', '--ignore-scripts', '--no-audit', '--no-fund'], { cwd: folder, stdio: 'inherit' });
}

async function inSimulator(name: string, group: string): Promise<string> {
  const system = systemFor(name, group);
  await loadNeeds(system, {});
  const deployment = { system, module: join(import.meta.dirname, 'packages.clew.ts'), mutant: null, settings: {} };
  const options = { deployment, runId: name, nodes: ['n1', ...neededBy(system)], seed: 1, directory: null };
  const cluster = serverCluster(options, servicePlatform(options));
  const lines: string[] = [];
  cluster.onEvent(({ kind, node, name: text }) => {
    if (kind === 'log' && node === 'n1') lines.push(text);
  });
  try {
    await cluster.drive(() => cluster.start());
  } catch (thrown) {
    lines.push(String(thrown));
  } finally {
    await cluster.stop();
  }
  return lines.find((line) => line.startsWith(mark)) ?? lines.slice(-3).join(' | ');
}

/** With the same servers, as real processes of this machine. */
async function inNode(name: string, group: string): Promise<string> {
  const directory = mkdtempSync(join(tmpdir(), 'clew-package-'));
  const children: ChildProcess[] = [];
  const start = (command: readonly string[], cwd: string): ChildProcess => {
    const [program = '', ...words] = command;
    const env = { PATH: process.env['PATH'], TZ: 'UTC', REDIS: '127.0.0.1', POSTGRES: '127.0.0.1', MONGO: '127.0.0.1' };
    const child = spawn(program, words, { cwd, env, stdio: ['ignore', 'pipe', 'inherit'] });
    children.push(child);
    return child;
  };
  try {
    for (const needed of Object.values(systemFor(name, group).needs ?? {}) as readonly NeededServer[]) {
      const form = simulatedForm(needed);
      const programs = [
        form.run?.({ name: 'server', host: '127.0.0.1', directory, settings: {} } as never) ?? [],
      ].flat();
      for (const { command } of programs) start(command, directory);
      await untilOpen(needed.port ?? 0);
    }
    const service = start([process.execPath, join(folder, 'services.mjs'), name], directory);
    const ended = sleep(waitMs, 'no answer');
    const lines = createInterface({ input: service.stdout as NodeJS.ReadableStream });
    const answered = (async () => {
      for await (const line of lines) if (line.startsWith(mark)) return line;
      return 'ended without an answer';
    })();
    return await Promise.race([answered, ended]);
  } finally {
    // The service goes first, or it complains of the servers.
    for (const child of children.toReversed().filter(({ exitCode }) => exitCode === null)) {
      child.kill('SIGKILL');
      await once(child, 'exit');
    }
    rmSync(directory, { recursive: true });
  }
}

async function untilOpen(port: number): Promise<void> {
  for (let i = 0; i < 200; i++) {
    const socket = connect(port, '127.0.0.1');
    const isOpen = await once(socket, 'connect').then(
      () => true,
      () => false,
    );
    socket.destroy();
    if (isOpen) return;
    await sleep(100);
  }
  throw new Error(`nothing listens at ${port}`);
}

async function table(only: readonly string[]): Promise<readonly string[]> {
  const { groups } = (await import(join(import.meta.dirname, 'services.mjs'))) as { readonly groups: Groups };
  const { dependencies } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as {
    readonly dependencies: Readonly<Record<string, string>>;
  };
  const rows: string[] = [];
  for (const [group, services] of Object.entries(groups)) {
    const running: string[] = [];
    for (const name of Object.keys(services)) {
      if (only.length > 0 && !only.includes(name)) continue;
      const real = await inNode(name, group);
      const simulated = await inSimulator(name, group);
      const isSame = real === simulated && real.startsWith(mark) && !real.startsWith(`${mark}"fails`);
      process.stdout.write(
        `${isSame ? '✓' : '✗'} ${name}${isSame ? '' : `\n  Node.js    ${real}\n  simulator  ${simulated}`}\n`,
      );
      if (isSame) running.push(`\`${name}\` ${dependencies[name] ?? ''}`.trim());
    }
    rows.push(`| ${group} | ${running.join(', ')} |`);
  }
  return rows;
}

const asked = process.argv.slice(2);
if (process.env['CLEW_PACKAGES'] === undefined) {
  install();
  // The servers have their usual ports there, whatever else this machine runs.
  const inside = `ip link set lo up && exec "$0" "$@"`;
  const words = [process.execPath, ...process.execArgv, import.meta.filename, ...asked];
  const env = { ...process.env, CLEW_PACKAGES: '1' };
  execFileSync('unshare', ['--map-root-user', '--net', 'sh', '-c', inside, ...words], { stdio: 'inherit', env });
} else {
  const rows = await table(asked);
  if (asked.length === 0) {
    const page = join(packageRoot, 'docs/reference/nodejs.md');
    const written = ['| for | packages |', '| --- | --- |', ...rows].join('\n');
    const text = readFileSync(page, 'utf8');
    const changed = text.replace(/(<!-- packages -->\n)[^]*?(<!-- \/packages -->)/, `$1\n${written}\n\n$2`);
    writeFileSync(page, await format(changed, { parser: 'markdown', printWidth: 120 }));
  }
}
