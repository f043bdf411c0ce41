/** Guesses how a project is started, and what it needs. Each guess says what the user has to check. */

import { pythonManifests, type Env, type Project } from './project.ts';

export interface Guess<Value> {
  readonly value: Value;
  readonly todo?: string;
}

const servers = {
  postgres: {
    host: 'db',
    port: 5432,
    url: /^postgres(?:ql)?:/,
    image: /postgres|postgis/,
    variable: /(?:^|_)(?:DB|PG|POSTGRES(?:QL)?|DATABASE)_?/,
    packages: /^(?:pg|postgres|pg-promise|slonik|asyncpg|psycopg2?(?:-binary)?)$|\/(?:lib\/pq|pgx)|driver\/postgres/,
  },
  redis: {
    host: 'redis',
    port: 6379,
    url: /^rediss?:/,
    image: /redis|valkey/,
    variable: /REDIS_?/,
    packages: /^(?:(?:io)?redis|bull(?:mq)?)$|go-redis|redigo/,
  },
  mongodb: {
    host: 'mongo',
    port: 27017,
    url: /^mongodb(?:\+srv)?:/,
    image: /mongo(?!-express)/,
    variable: /(?:^|_)(?:MONGO(?:DB)?|DB|DATABASE)_?/,
    packages: /^mongo(?:db|ose)$|mongo-driver|^pymongo$/,
  },
} as const;
export type ServerKind = keyof typeof servers;

export interface Need {
  readonly kind: ServerKind;
  readonly host: string;
}

function serverKinds({ packages, images, env, files, read }: Project): readonly ServerKind[] {
  const prisma = /provider\s*=\s*"(postgresql|mongodb)"/.exec(
    read(files.find((file) => file.endsWith('schema.prisma')) ?? 'schema.prisma'),
  )?.[1];
  return (Object.keys(servers) as ServerKind[]).filter((kind) => {
    const { url, image, packages: driver } = servers[kind];
    const isConfigured = images.some((one) => image.test(one)) || Object.values(env).some((value) => url.test(value));
    return isConfigured || packages.some((one) => driver.test(one)) || prisma?.startsWith(kind) === true;
  });
}

/** The needed servers, and the environment that points to them. */
export function guessNeeds(project: Project): Guess<{ readonly needs: readonly Need[]; readonly env: Env }> {
  const env: Record<string, string> = { ...project.env };
  const kinds = serverKinds(project);
  const unnamed: string[] = [];
  const needs = kinds.map((kind): Need => {
    const { host, port, url, variable } = servers[kind];
    let isNamed = false;
    // A project with both keeps `DB_` for PostgreSQL.
    const isOwn = (name: string): boolean =>
      variable.test(name) &&
      (kind !== 'mongodb' || !kinds.includes('postgres') || name.includes('MONGO')) &&
      (kind === 'redis' || !name.includes('REDIS'));
    for (const [name, value] of Object.entries(env)) {
      const ends = (pattern: RegExp): boolean => isOwn(name) && pattern.test(name);
      if (url.test(value) || (value === '' && ends(/UR[LI]$/))) {
        const database = /^[^/]*\/\/[^/]*\/([\w-]+)/.exec(value)?.[1] ?? 'test';
        env[name] = {
          postgres: `postgres://postgres:postgres@db:5432/postgres?sslmode=disable`,
          redis: 'redis://redis:6379',
          mongodb: `mongodb://mongo:27017/${database}`,
        }[kind];
      } else if (ends(/HOST(?:NAME)?$/)) env[name] = host;
      else if (ends(/PORT$/)) env[name] = String(port);
      else if (ends(/PASS(?:WORD)?$/)) env[name] = kind === 'postgres' ? 'postgres' : '';
      else if (kind === 'postgres' && ends(/(?:USER(?:NAME)?|(?:_|DB|DATABASE)NAME|DATABASE|_DB|DIALECT)$/))
        env[name] = 'postgres';
      isNamed ||= env[name] === host || url.test(env[name] ?? '');
    }
    if (isNamed) return { kind, host };
    const [optional] = Object.entries(project.commented).find(([, value]) => url.test(value)) ?? [];
    const [name, address] = {
      postgres: ['DATABASE_URL', 'postgres://postgres:postgres@HOST:5432/postgres?sslmode=disable'],
      redis: ['REDIS_URL', 'redis://HOST:6379'],
      mongodb: ['MONGODB_URI', 'mongodb://HOST:27017/test'],
    }[kind] as [string, string];
    // A single server can be `localhost`, which is what most code falls back to.
    const fallback = kinds.length === 1 ? 'localhost' : host;
    env[optional ?? name] = address.replace('HOST', fallback);
    unnamed.push(optional ?? name);
    return { kind, host: fallback };
  });
  for (const [name, value] of Object.entries(env))
    if (value === '' && /JWT|(?:SESSION|COOKIE|APP|TOKEN|^)_?SECRET/.test(name))
      env[name] = 'a-secret-that-is-only-for-the-tests';
  const other = [...project.images, ...project.packages].find(
    (name) =>
      /^(?:[\w.-]+\/)?(?:mysql|mariadb|rabbitmq|amqplib|kafka|elasticsearch)/.test(name) &&
      (project.images.includes(name) || kinds.length === 0),
  );
  const todo = [
    ...(unnamed.length === 0 ? [] : [`check that the service reads ${unnamed.join(' and ')}`]),
    ...(other === undefined
      ? []
      : [
          `the project uses ${other}, ${/mysql|mariadb/.test(other) ? 'so add mysql() to "needs"' : 'for which the simulator has no server'}`,
        ]),
  ].join('; ');
  return {
    value: { needs, env: Object.fromEntries(Object.entries(env).filter(([, value]) => value !== '')) },
    ...(todo === '' ? {} : { todo }),
  };
}

/** The words of a script without the variables before them; null if it needs a shell. */
function wordsOf(script: string | undefined): readonly string[] | null {
  if (script === undefined || /[&|;<>$`]/.test(script)) return null;
  const words = script.trim().split(/\s+/);
  return words.slice(words.findIndex((word) => word !== 'cross-env' && !/^\w+=/.test(word)));
}

/** Simulated programs don't see the packages in the home directory, so they need a virtual environment. */
export const python = '.venv/bin/python';

/** A `package.json` beside a server in Python is mostly that of its pages. */
function isPython({ files, packages }: Project): boolean {
  const hasFramework = packages.some((name) => ['django', 'fastapi', 'flask'].includes(name));
  const hasOther = files.includes('package.json') || files.includes('go.mod');
  return pythonManifests.some((file) => files.includes(file)) && (hasFramework || !hasOther);
}

function pythonArguments(project: Project): readonly string[] {
  const { files, read } = project;
  const port = String(guessPort(project).value);
  if (files.includes('manage.py')) return ['manage.py', 'runserver', '--noreload', `0.0.0.0:${port}`];
  const address = ['--host', '0.0.0.0', '--port', port];
  for (const file of files.filter((one) => one.endsWith('.py') && !/(?:^|\/)(?:conf)?test/.test(one))) {
    const [, name, framework] = /(\w+) *= *(?:\w+\.)?(Flask|FastAPI)\(/.exec(read(file)) ?? [];
    const module = file.replace(/(?:\/__init__)?\.py$/, '').replaceAll('/', '.');
    if (framework === 'Flask') return ['-m', 'flask', '--app', module, 'run', ...address];
    if (framework === 'FastAPI') return ['-m', 'uvicorn', `${module}:${name}`, ...address];
  }
  return ['main.py'];
}

export function guessCommand(project: Project): Guess<readonly string[]> {
  const { scripts, main, files, read, packages } = project;
  if (isPython(project))
    return {
      value: [python, ...pythonArguments(project)],
      todo: 'install the requirements in .venv, and check this command',
    };
  const mains = files.filter((file) => file.endsWith('.go') && /^package main\b[^]*^func main\(/m.test(read(file)));
  if (files.includes('go.mod') && mains[0] !== undefined) {
    const folder = (mains.find((file) => /server|api/.test(file)) ?? mains[0]).split('/').slice(0, -1);
    return {
      value: ['go', 'run', ['.', ...folder].join('/')],
      ...(mains.length > 1 && { todo: 'check that this package is the service' }),
    };
  }
  const runner = (file: string): readonly string[] => (/\.[mc]?ts$/.test(file) ? ['npx', 'tsx', file] : ['node', file]);
  const candidates = ['start', 'start:prod', 'serve', 'dev', 'start:dev'].flatMap((name) => {
    const words = wordsOf(scripts[name]) ?? [];
    const file = words
      .slice(1)
      .map((word) => (word === '.' ? (main ?? 'index.js') : word))
      .find((word) => /^[^-].*(?:\.[mc]?[jt]s$|\/)/.test(word))
      ?.replace(/^\.\//, '');
    if (file === undefined || !/^(?:node|nodemon|tsx|ts-node(?:-dev)?)$/.test(words[0] ?? '')) return [];
    const isPlain =
      words[0] === 'node' &&
      !words.some((word) => word.startsWith('--watch')) &&
      !scripts[name]?.startsWith('cross-env');
    const value = isPlain
      ? name === 'start'
        ? ['npm', 'start']
        : ['npm', 'run', name]
      : packages.includes('tsx')
        ? runner(file)
        : ['node', file];
    return [{ value, exists: files.some((one) => [file, `${file}.js`, `${file}/index.js`].includes(one)) }];
  });
  const found = candidates.find(({ exists }) => exists) ?? candidates[0];
  if (found !== undefined) return { value: found.value, ...(!found.exists && { todo: 'build the project first' }) };
  const file =
    files.find((one) => one === main) ??
    files.find((one) => /^(?:src\/)?(?:server|main|index|app)\.[mc]?[jt]s$/.test(one));
  return {
    value: ['node', file ?? 'server.js'],
    todo: 'no script of package.json starts Node.js directly: check this command',
  };
}

const portVariables = ['PORT', 'APP_PORT', 'SERVER_PORT', 'HTTP_PORT', 'API_PORT'];
/** The unprivileged ports that `fetch` refuses, by the Fetch standard. */
const blockedPort = /^(?:1719|172[03]|2049|3659|4045|4190|506[01]|6000|6566|666[5-9]|6679|6697|10080)$/;

/** Moves the service to another port, if its environment names one that clients can't use. */
export function withUsablePort(project: Project): Project {
  const blocked = portVariables.filter((name) => blockedPort.test(project.env[name] ?? ''));
  return { ...project, env: { ...project.env, ...Object.fromEntries(blocked.map((name) => [name, '3000'])) } };
}

export function guessPort({ env, port, files, read }: Project): Guess<number> {
  const [named] = portVariables.map((name) => Number(env[name])).filter((one) => one > 0);
  const known = named ?? port;
  if (known !== undefined) return { value: known };
  const sources = files.filter((file) =>
    /(?:^|\/)(?:server|main|index|app|www|config)(?:\.(?:[mc]?[jt]s|go))?$/.test(file),
  );
  const [written] = sources.flatMap(
    (file) => /(?:PORT\s*(?:\|\||\?\?)\s*['"]?|listen\(|":)(\d{4,5})\b/.exec(read(file))?.[1] ?? [],
  );
  return {
    value: Number(written ?? 3000),
    ...(written === undefined && { todo: 'check the port on which the service listens' }),
  };
}

/** A command for `prepare`, or the path of SQL files; null if the project has neither. */
export function guessSchema({ scripts, packages, files }: Project): Guess<readonly string[] | string | null> {
  const has = (pattern: RegExp): boolean => files.some((file) => pattern.test(file));
  if (has(/^manage\.py$/)) return { value: [python, 'manage.py', 'migrate'] };
  if (has(/^alembic\.ini$/)) return { value: [python, '-m', 'alembic', 'upgrade', 'head'] };
  if (has(/prisma\/migrations\//) && packages.includes('prisma'))
    return { value: ['npx', 'prisma', 'migrate', 'deploy'] };
  const script = Object.keys(scripts).find(
    (name) =>
      /^(?:db[:-])?migrat(?:e|ions?)(?:[:-](?:run|up|latest|deploy|db))?$/.test(name) &&
      wordsOf(scripts[name]) !== null,
  );
  if (script !== undefined) return { value: ['npm', 'run', script] };
  if (packages.includes('knex') && has(/knexfile/)) return { value: ['npx', 'knex', 'migrate:latest'] };
  if (packages.includes('drizzle-kit') && has(/_journal\.json$/)) return { value: ['npx', 'drizzle-kit', 'migrate'] };
  if (packages.includes('sequelize-cli') && has(/migrations\//))
    return { value: ['npx', 'sequelize-cli', 'db:migrate'] };
  const sql = files.filter((file) => file.endsWith('.sql'));
  const [folder] = sql.flatMap((file) => /^.*migrat\w*(?=\/)/.exec(file) ?? []);
  const found = folder ?? sql.find((file) => /schema|init|structure|tables/i.test(file)) ?? sql[0];
  if (found !== undefined)
    return {
      value: `./${found}`,
      ...(folder === undefined && sql.length > 1 && { todo: 'check that this file has the schema' }),
    };
  return { value: null, todo: 'unless the service creates its tables itself, add `prepare` or postgres({ sql })' };
}
