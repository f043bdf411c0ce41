/** Finds the servers that a service needs, and points its variables to them. */

import { sampleSecret } from '../../runner/secrets/secret-patterns.ts';
import type { Env } from './environment.ts';
import { isAuxiliary } from './files.ts';
import type { Guess, Project, ServerKind, Service } from './project.ts';

interface Server {
  readonly host: string;
  readonly port: number;
  readonly user?: string;
  readonly database?: string;
  /** The usual name of the variable with its URL. */
  readonly urlVariable: string;
  /** Matches the scheme of a URL, with the driver that JDBC or SQLAlchemy names there. */
  readonly scheme: RegExp;
  readonly image: RegExp;
  readonly variable: RegExp;
  readonly driver: RegExp;
}

const servers: Readonly<Record<ServerKind, Server>> = {
  postgres: {
    host: 'db',
    port: 5432,
    user: 'postgres',
    database: 'postgres',
    urlVariable: 'DATABASE_URL',
    scheme: /^(?:jdbc:)?postgres(?:ql)?(?:\+\w+)?(?=:\/\/)/,
    image: /postgres|postgis|pgvector/,
    variable: /(?:^|_)(?:PG(?!ADMIN)|POSTGRES)/,
    driver:
      /^(?:pg|postgres(?:ql)?|pg-promise|slonik|asyncpg|psycopg2?(?:-binary)?)$|\/(?:lib\/pq|pgx)|driver\/postgres/,
  },
  mysql: {
    host: 'db',
    port: 3306,
    user: 'root',
    database: 'test',
    urlVariable: 'DATABASE_URL',
    scheme: /^(?:jdbc:)?(?:mysql|mariadb)(?:\+\w+)?(?=:\/\/)/,
    image: /mysql|mariadb/,
    variable: /MYSQL|MARIADB/,
    driver: /^(?:py|aio)?mysql|^mariadb|driver\/mysql/,
  },
  redis: {
    host: 'redis',
    port: 6379,
    urlVariable: 'REDIS_URL',
    scheme: /^rediss?(?=:\/\/)/,
    image: /redis|valkey/,
    variable: /REDIS/,
    driver: /^(?:(?:io|django-)?redis|bull(?:mq)?)$|go-redis|redigo|starter-data-redis/,
  },
  mongodb: {
    host: 'mongo',
    port: 27017,
    urlVariable: 'MONGODB_URI',
    scheme: /^mongodb(?:\+srv)?(?=:\/\/)/,
    image: /mongo(?!-express)/,
    variable: /MONGO/,
    driver: /^(?:mongo(?:db|ose)|pymongo|motor)$|mongo-driver|starter-data-mongodb/,
  },
};

const allKinds = Object.keys(servers) as readonly ServerKind[];

export interface Need {
  readonly kind: ServerKind;
  readonly host: string;
}

function serverKinds({ images, env, files, read }: Project, { packages }: Service): readonly ServerKind[] {
  const prisma = read(files.find((file) => file.endsWith('schema.prisma')) ?? 'schema.prisma');
  const configured = allKinds.filter(
    (kind) =>
      images.some((image) => servers[kind].image.test(image)) ||
      Object.values(env).some((value) => servers[kind].scheme.test(value)) ||
      new RegExp(`provider\\s*=\\s*"${kind}`).test(prisma),
  );
  // Beside a configured database, the driver of another is only an option, unless a variable is about it.
  const isOptional = (kind: ServerKind): boolean =>
    kind !== 'redis' &&
    configured.some((other) => other !== 'redis') &&
    !Object.keys(env).some((name) => servers[kind].variable.test(name));
  const possible = [
    ...configured,
    ...allKinds.filter((kind) => !isOptional(kind) && packages.some((name) => servers[kind].driver.test(name))),
  ];
  // A project with drivers for both runs on one of them.
  const sql = possible.find(isSql);
  return allKinds.filter((kind) => (isSql(kind) ? kind === sql : possible.includes(kind)));
}

export const isSql = (kind: ServerKind): boolean => kind === 'postgres' || kind === 'mysql';

/** The server that a variable is about. A name such as `DB_HOST` belongs to the first database. */
function kindOf(name: string, value: string, kinds: readonly ServerKind[]): ServerKind | undefined {
  return (
    allKinds.find((kind) => servers[kind].scheme.test(value)) ??
    allKinds.find((kind) => servers[kind].variable.test(name)) ??
    (/(?:^|_)(?:DB|DATABASE)/.test(name) ? kinds.find((kind) => kind !== 'redis') : undefined)
  );
}

/** The URL of the server at `host`, in the form of the project's `example`. */
function urlOf(kind: ServerKind, host: string, example: string): string {
  const { port, user, database, scheme: pattern } = servers[kind];
  const path = /^[^/]*\/\/[^/]*(\/[\w-]+)/.exec(example)?.[1];
  if (kind === 'redis') return `redis://${host}:${port}${path ?? ''}`;
  if (kind === 'mongodb') return `mongodb://${host}:${port}${path ?? '/test'}`;
  const scheme = pattern.exec(example)?.[0] ?? kind;
  const login = scheme.startsWith('jdbc:') ? '' : `${user}:${user}@`;
  // SQLAlchemy passes the parameter on to asyncpg, which does not know it.
  const query = kind === 'postgres' && !scheme.endsWith('asyncpg') ? '?sslmode=disable' : '';
  return `${scheme}://${login}${host}:${port}/${database}${query}`;
}

/** The value that a variable about this server needs in a test. */
function valueFor(kind: ServerKind, name: string, value: string, defaultUrl: string): string {
  const { host, port, user, database, scheme } = servers[kind];
  if (scheme.test(value) || (value === '' && /UR[LI]$/.test(name))) return urlOf(kind, host, value || defaultUrl);
  if (/^(?:[01]|true|false)$/i.test(value)) return value;
  if (/(?:ADDR(?:ESS)?|HOST|SERVER|UR[LI])$/.test(name) && /^[\w.-]*:\d+$/.test(value)) return `${host}:${port}`;
  if (/(?:HOST(?:NAME)?|SERVER)$/.test(name)) return host;
  if (name.endsWith('PORT')) return String(port);
  if (/PASS(?:WORD)?$/.test(name)) return user ?? '';
  if (/USER(?:NAME)?$/.test(name)) return user ?? value;
  if (/(?:(?:_|DB|DATABASE)NAME|DATABASE|_DB)$/.test(name)) return database ?? value;
  return name.endsWith('DIALECT') ? kind : value;
}

function configurationCode({ files, read }: Project): string {
  const configuration =
    /(?:settings|config|database|knexfile|\b(?:db|main|server|app)\b)(?:\/\w+)?\.(?:py|go|[mc]?[jt]s)$/;
  return files
    .filter((file) => configuration.test(file) && !isAuxiliary(file))
    .map(read)
    .join('\n');
}

/** The variables that the code reads, by `process.env`, `os.environ`, `Getenv` or a field of Pydantic's settings. */
function variablesIn(code: string): readonly string[] {
  const access =
    /(?:process\.env\.|(?:[Ee]nv|environ|config)(?:\.\w+)?[([]\s*["'])([A-Z][A-Z\d_]+)|^ {4}([A-Z][A-Z\d_]+): \w[^=\n]*$/gm;
  return Array.from(code.matchAll(access), ([, name, field]) => name ?? field ?? '');
}

/** The variables that choose one of these servers, as in `getenv("DB") == "postgres"`. */
function selectorsIn(code: string, kinds: readonly ServerKind[]): Env {
  const variables = variablesIn(code);
  const comparisons = code.matchAll(/\b([A-Z][A-Z\d_]+)(?:["'](?:, *["']\w*["'])?[)\]])? *===? *["'](\w+)["']/g);
  return Object.fromEntries(
    Array.from(comparisons, ([, name = '', value = '']) => [name, value] as const).filter(
      ([name, value]) => variables.includes(name) && kinds.some((kind) => isSql(kind) && value.startsWith(kind)),
    ),
  );
}

/** The value that a variable about the service itself needs in a test. */
function ownValueFor(name: string, value: string): string {
  if (value === '' && /JWT\w*(?:SECRET|KEY)$|(?:SESSION|COOKIE|APP|TOKEN|DJANGO|^)_?SECRET(?:_KEY)?$/.test(name))
    return sampleSecret;
  // Clients run on another machine.
  if (/^(?:(?:HTTP|SERVER|APP|API|LISTEN|BIND)_)?(?:HOST|ADDR(?:ESS)?|URL|BIND|LISTEN)$/.test(name))
    return value.replace(/^(?:localhost|127\.0\.0\.1)(?=(?::\d+)?$)/, '0.0.0.0');
  const isRateLimit = /(?:RATE_?|THROTTLE_)LIMIT(?:_MAX)?(?:_REQUESTS)?$/.test(name) && Number(value) > 1;
  return isRateLimit ? '1000000' : value;
}

/** The needed servers, and the environment that points to them. */
export function guessNeeds(
  project: Project,
  service: Service,
): Guess<{ readonly needs: readonly Need[]; readonly env: Env }> {
  const kinds = serverKinds(project, service);
  const env: Record<string, string> = { ...project.env, ...service.env?.(kinds) };
  // SQLAlchemy refuses the short scheme.
  const defaultUrl = service.runtime === 'linux' ? 'postgresql://' : '';
  const code = configurationCode(project);
  for (const name of variablesIn(code)) env[name] ??= '';
  for (const [name, value] of Object.entries(env)) {
    const kind = kindOf(name, value, kinds);
    if (kind !== undefined && kinds.includes(kind)) env[name] = valueFor(kind, name, value, defaultUrl);
    else env[name] = ownValueFor(name, value);
  }
  Object.assign(env, selectorsIn(code, kinds));
  const todos: string[] = [];
  const needs = kinds.map((kind): Need => {
    const { host, port, scheme, urlVariable } = servers[kind];
    if (Object.values(env).some((value) => [host, `${host}:${port}`].includes(value) || scheme.test(value)))
      return { kind, host };
    const [name = urlVariable, example = defaultUrl] =
      Object.entries(project.commented).find(([, value]) => scheme.test(value)) ?? [];
    // A single server can be `localhost`, which is what most code falls back to.
    const fallback = kinds.length === 1 ? 'localhost' : host;
    env[name] = urlOf(kind, fallback, example);
    todos.push(`check that the service reads ${name}`);
    return { kind, host: fallback };
  });
  if (service.packages.includes('env-cmd'))
    todos.push('scripts with env-cmd let your .env override `env`: give them --no-override');
  const other = [...project.images, ...(kinds.length === 0 ? service.packages : [])].find((name) =>
    /^(?:[\w.-]+\/)?(?:rabbitmq|amqplib|kafka|elasticsearch)/.test(name),
  );
  if (other !== undefined) todos.push(`the project uses ${other}, for which the simulator has no server`);
  return {
    value: { needs, env: Object.fromEntries(Object.entries(env).filter(([, value]) => value !== '')) },
    ...(todos.length > 0 && { todo: todos.join('; ') }),
  };
}

/** The path of the SQL files that create the tables, for a service without a migration command. */
export function guessSchema({ files }: Project): Guess<string | null> {
  const sql = files.filter((file) => file.endsWith('.sql'));
  const [folder] = sql.flatMap((file) => /^.*migrat\w*(?=\/)/.exec(file) ?? []);
  const found = folder ?? sql.find((file) => /schema|init|structure|tables/i.test(file)) ?? sql[0];
  if (found === undefined)
    return { value: null, todo: 'unless the service creates its tables itself, add `prepare` or `{ sql }`' };
  return {
    value: `./${found}`,
    ...(folder === undefined && sql.length > 1 && { todo: 'check that this file has the schema' }),
  };
}
