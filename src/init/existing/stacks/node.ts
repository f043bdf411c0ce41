/** Services for Node.js. */

import { join } from 'node:path';
import { fieldsOf } from '../../../core/json.ts';
import type { Env } from '../environment.ts';
import { readFields, textOf, textsOf } from '../files.ts';
import { guessPort, sourcesOf, type Project, type Service, type Stack } from '../project.ts';

const manifest = /^package\.json$/;
const framework = /^(?:express|fastify|koa|hono|restify|@hapi\/hapi|@nestjs\/core|@adonisjs\/core)$/;

/** What the simulator needs in place of a native addon or a server. */
const substitutes = new Map([
  ['bcrypt', ['bcryptjs']],
  ['better-sqlite3', ['node-sqlite3-wasm']],
  ['sqlite3', ['node-sqlite3-wasm']],
  ['mongodb', ['bson', 'mingo']],
  ['mongoose', ['bson', 'mingo']],
]);

interface Package {
  readonly scripts: Env;
  readonly main: string;
  readonly packages: readonly string[];
}

/** The words of a script without the variables before them; none if it needs a shell. */
function wordsOf(script = ''): readonly string[] {
  if (/[&|;<>$`]/.test(script)) return [];
  const words = script.trim().split(/\s+/);
  return words.slice(words.findIndex((word) => word !== 'cross-env' && !/^\w+=/.test(word)));
}

/** The command for a script that runs a file with Node.js, without its watcher. */
function startOf(name: string, { scripts, main, packages }: Package) {
  const [program = '', ...args] = wordsOf(scripts[name]);
  const file = args
    .filter((_, i) => !/^(?:-r|--require|--import|--loader|--env-file)$/.test(args[i - 1] ?? ''))
    .map((word) => (word === '.' ? main : word))
    .find((word) => /^[^-].*(?:\.[mc]?[jt]s$|\/)/.test(word))
    ?.replace(/^\.\//, '');
  if (file === undefined || !/^(?:node|nodemon|tsx|ts-node(?:-dev)?)$/.test(program)) return null;
  const isPlain = program === 'node' && !/^cross-env| --watch/.test(scripts[name] ?? '');
  if (isPlain) return { file, command: name === 'start' ? ['npm', 'start'] : ['npm', 'run', name] };
  return { file, command: packages.includes('tsx') && /\.[mc]?ts$/.test(file) ? ['npx', 'tsx', file] : ['node', file] };
}

function guessCommand({ files }: Project, npm: Package, listener: string | undefined): Service['command'] {
  const starts = ['start', 'start:prod', 'serve', 'dev', 'start:dev'].flatMap((name) => startOf(name, npm) ?? []);
  const ready = starts.find(({ file }) => [file, `${file}.js`, `${file}/index.js`].some((one) => files.includes(one)));
  if (ready !== undefined) return { value: ready.command };
  const unbuilt = npm.scripts['start'] === 'next start' ? ['npm', 'start'] : starts[0]?.command;
  if (unbuilt !== undefined) return { value: unbuilt, todo: 'build the project first' };
  if (listener === undefined) return { value: null };
  return { value: ['node', listener], todo: 'no script of package.json starts Node.js directly: check this command' };
}

function guessMigration({ files }: Project, { scripts, packages }: Package): Service['migration'] {
  const uses = (name: string, file: RegExp): boolean => packages.includes(name) && files.some((one) => file.test(one));
  if (uses('prisma', /prisma\/migrations\//)) return ['npx', 'prisma', 'migrate', 'deploy'];
  const script = Object.keys(scripts).find(
    (name) =>
      /^(?:db[:-])?migrat(?:e|ions?)(?:[:-](?:run|up|latest|deploy|db))?$/.test(name) &&
      wordsOf(scripts[name]).length > 0,
  );
  if (script !== undefined) return ['npm', 'run', script];
  if (uses('knex', /knexfile/)) return ['npx', 'knex', 'migrate:latest'];
  if (uses('drizzle-kit', /_journal\.json$/)) return ['npx', 'drizzle-kit', 'migrate'];
  return uses('sequelize-cli', /migrations\//) ? ['npx', 'sequelize-cli', 'db:migrate'] : undefined;
}

function inspect(project: Project): Service {
  const { name, main, scripts, dependencies, devDependencies } = readFields(
    join(project.directory, 'package.json'),
    JSON.parse,
  );
  const packages = Object.keys({ ...fieldsOf(dependencies), ...fieldsOf(devDependencies) });
  const npm = { scripts: textsOf(scripts), main: textOf(main ?? 'index.js'), packages };
  const sources = sourcesOf(project, /(?:^|\/)(?:server|main|index|app|www|config)(?:\.[mc]?[jt]s)?$/, manifest);
  const entries = [npm.main, ...sources.filter((file) => /^(?:(?:src|bin|server)\/)?[^/]+$/.test(file))];
  const listener = entries.find((file) => /\.listen\(|\bserve\(/.test(project.read(file)));
  const missing = new Set(
    packages.flatMap((one) => substitutes.get(one) ?? []).filter((one) => !packages.includes(one)),
  );
  return {
    runtime: 'node',
    ...(typeof name === 'string' && { name }),
    isServer: listener !== undefined || Object.keys(fieldsOf(dependencies)).some((one) => framework.test(one)),
    command: guessCommand(project, npm, listener),
    port: guessPort(project, sources),
    packages,
    migration: guessMigration(project, npm),
    // A script that the command replaces may have set it, and some services refuse to start without it.
    env: () => ({ NODE_ENV: project.env['NODE_ENV'] ?? 'development' }),
    setUp: missing.size === 0 ? [] : [`npm install --save-dev ${[...missing].join(' ')}`],
    ...(!/^(?:echo|$)/.test(npm.scripts['test'] ?? '') && { testCommand: 'npm test' }),
  };
}

export const node: Stack = { manifest, inspect };
