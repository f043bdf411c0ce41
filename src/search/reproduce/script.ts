/**
 * Generates a script that replays a failure on real processes, and needs only Node.js, `redis-server` and the library.
 * The library's maintainer has to read it, so it includes only the parts that its steps use.
 */

import type { HostConfig, PromiseKind } from '../../workloads/libraries/adapters.ts';
import { freshShare, rivalsFor } from '../../workloads/libraries/claims.ts';

/** One timed step: a function of the script, and its arguments. */
export interface ScriptStep {
  readonly atMs: number;
  readonly f: string;
  readonly args: readonly string[];
}

/**
 * What the script detects: a crashed node, two lock holders within their first lease, or any other violation of the
 * guarantee.
 */
export type Shown = 'crash' | 'fresh holders' | 'promise';

export interface Play extends Pick<HostConfig, 'settings' | 'leaseMs' | 'toldWithinMs' | 'withinS'> {
  readonly kind: ScriptedKind;
  readonly shows: Shown;
  /** The adapter, as the script imports it. */
  readonly adapter: string;
  readonly nodes: readonly string[];
  /** The names of the Redis servers. */
  readonly servers: readonly string[];
  readonly steps: readonly ScriptStep[];
}

export type ScriptedKind = Exclude<PromiseKind, 'file'>;

/** The script text for one guarantee. In the script, a node reports events with `tell`, and `heard` collects them. */
interface Part {
  /** What the adapter gets besides the context of its node. */
  readonly gets?: string;
  /** A function that runs in a node, and is called as a method of the node. */
  readonly inNode?: { readonly name: string; readonly text: string };
  /** The methods of a node that the operations call. */
  readonly methods: readonly string[];
  /** What the operations share; the script always has it. */
  readonly state?: string;
  /** By name. None of them rejects. */
  readonly operations: Readonly<Record<string, string>>;
  /** The last lines, which call `end`. */
  readonly verdict: string;
}

const arriving = (operation: string, method: string, isThere: string, lacks: string, withinS: number): Part => ({
  gets: 'done: async (id) => tell({ id, name: context.name })',
  methods: [method],
  state: 'const acknowledged = [];',
  operations: {
    [operation]: `const ${operation} = (name, id = crypto.randomUUID()) => nodes[name].${method}(id).then(() => acknowledged.push(id), ignore);`,
  },
  verdict: `const isLost = (id) => !${isThere};
for (let s = 0; s < ${withinS} && (s < 3 || acknowledged.some(isLost)); s++) await sleep(1000);
end(acknowledged.some(isLost) && 'acknowledged, and ${lacks} in ${withinS} s');`,
});

function holding({ leaseMs, toldWithinMs, shows, servers }: Play): Part {
  const isFresh = shows === 'fresh holders';
  const sharedMs = isFresh ? 100 : toldWithinMs;
  const onlyFresh = isFresh ? `if (Date.now() < asked + ${freshShare * leaseMs}) ` : '';
  return {
    inNode: {
      name: 'work',
      text: `/** Says every 100 ms that it holds the lock, for as long as the library says so. */
function work(adapter, holder = crypto.randomUUID()${isFresh ? ', asked = Date.now()' : ''}) {
  return adapter.hold(async (isHeld) => {
    for (let ms = 0; ms < ${2.5 * leaseMs} && isHeld(); ms += 100) {
      ${onlyFresh}tell({ holder, at: Date.now() });
      await sleep(100);
    }
  });
}`,
    },
    methods: ['work'],
    state: 'const hold = (name) => nodes[name].work().catch(ignore);',
    operations: {
      holdAtOnce: `const holdAtOnce = () => [${Array<string>(rivalsFor(servers)).fill('...names').join(', ')}].map(hold);`,
    },
    verdict: `await sleep(${5 * leaseMs});
const holders = [...Map.groupBy(heard, ({ holder }) => holder).values()];
const sharedMs = (a, b) => (a === b ? 0 : 100 * a.filter(({ at }) => at > b[0].at && at < b.at(-1).at).length);
const most = Math.max(0, ...holders.flatMap((a) => holders.map((b) => sharedMs(a, b))));
end(most >= ${sharedMs} && \`two held the lock for \${most} ms, and ${isFresh ? 'no lease had ended' : 'neither was told'}\`);`,
  };
}

const parts: Readonly<Record<ScriptedKind, (play: Play) => Part>> = {
  jobs: ({ withinS }) => arriving('addJob', 'add', 'heard.some((news) => news.id === id)', 'not run', withinS),
  messages: ({ withinS }) =>
    arriving(
      'publish',
      'publish',
      'names.every((name) => heard.some((news) => news.id === id && news.name === name))',
      'not at each node',
      withinS,
    ),
  lock: holding,
  caches: () => ({
    methods: ['set', 'get'],
    state: 'const keys = [];',
    operations: {
      setAtOnce: `async function setAtOnce(key = crypto.randomUUID()) {
  await Promise.all(names.map((name) => nodes[name].set(key, name))).then(() => keys.push(key), ignore);
}`,
      setInTurns: `async function setInTurns(key = crypto.randomUUID()) {
  try {
    for (const name of names) await nodes[name].set(key, name);
    keys.push(key);
  } catch {}
}`,
    },
    verdict: `await sleep(10_000);
const values = await Promise.all(keys.map((key) => Promise.all(names.map((name) => nodes[name].get(key)))));
const differing = values.find((ofKey) => new Set(ofKey.filter(Boolean)).size > 1);
end(differing && \`after 10 s, \${names.join(' and ')} have the values of \${differing.join(' and ')}\`);`,
  }),
  invalidation: () => ({
    gets: 'load',
    inNode: {
      name: 'change',
      text: `/** The database: a key is old until it is changed, and a load takes 200 ms. */
const changed = new Set();
const load = (key) => sleep(200, changed.has(key) ? 'new' : 'old');
async function change(adapter, key) {
  const loading = Promise.allSettled([adapter.get(key)]);
  await sleep(100);
  changed.add(key);
  await adapter.forget(key);
  await loading;
  return adapter.get(key);
}`,
    },
    methods: ['change'],
    state: 'const values = [];',
    operations: {
      changeWhileLoading:
        'const changeWhileLoading = (name) => values.push(nodes[name].change(crypto.randomUUID()).catch(ignore));',
    },
    verdict: "end((await Promise.all(values)).includes('old') && 'the old value stays after it was forgotten');",
  }),
};

/** These operations go to all nodes. */
export const ofAllNodes: ReadonlySet<string> = new Set(['holdAtOnce', 'setAtOnce', 'setInTurns']);

/** Functions for faults, by their names. */
const faults: Readonly<Record<string, string>> = {
  kill: "const kill = (name) => running[name].removeAllListeners('exit').kill('SIGKILL') && once(running[name], 'exit');",
  pause: "const pause = (name) => running[name].kill('SIGSTOP');",
  resume: "const resume = (name) => running[name].kill('SIGCONT');",
  cut: 'const cut = (...links) => links.forEach((link) => cuts.add(link));',
  join: 'const join = (...links) => links.forEach((link) => cuts.delete(link));',
};

const redis = (isKilled: boolean): string =>
  `const [host, ports] = ['127.0.0.1', {}];
const listen = (server) => once(server.listen(0, host), 'listening').then(() => server.address().port);
async function startRedis(name, spare = createServer()) {
  ports[name] ??= await listen(spare).finally(() => spare.close());
  ${isKilled ? "const durable = ['--appendonly', 'yes', '--appendfsync', 'always'];\n  " : ''}running[name] = spawn('redis-server', ['--bind', host, '--port', ports[name], '--dir', folder(name)${isKilled ? ', ...durable' : ''}]);
  await new Promise((ready) => running[name].stdout.on('data', (text) => text.includes('Ready to accept') && ready()));
}`;

const proxy = `/** Nodes reach Redis through this. What is sent over a link that is cut waits, as it does in TCP. */
const cuts = new Set();
async function pass(from, to, link) {
  for await (const data of from) {
    while (cuts.has(link)) await sleep(5);
    to.write(data);
  }
}
const proxy = (name, server) => listen(createServer((near) => {
  const [far, link] = [connect(ports[server], host), \`\${name} to \${server}\`];
  Promise.race([pass(near, far, link), pass(far, near, link)]).catch(ignore).then(() => (near.destroy(), far.destroy()));
}));`;

/** How a script says that a node has crashed. */
export const endedText = 'ended by itself';

const literal = (value: string): string => (/^[\w ./-]*$/.test(value) ? `'${value}'` : JSON.stringify(value));

/** This many repetitions of a step become a loop. */
const loopsFrom = 2;

/** A line for each step, with the time since the one before. */
function stepLines(steps: readonly ScriptStep[]): readonly string[] {
  const rows: { readonly call: string; readonly gapsMs: number[] }[] = [];
  for (const [i, { atMs, f, args }] of steps.entries()) {
    // A process must have exited before it restarts. All other steps run concurrently with the following ones.
    const call = `${f === 'kill' ? 'await ' : ''}${f}(${args.map(literal).join(', ')});`;
    if (rows.at(-1)?.call !== call) rows.push({ call, gapsMs: [] });
    rows.at(-1)?.gapsMs.push(atMs - (steps[i - 1]?.atMs ?? 0));
  }
  return rows.flatMap(({ call, gapsMs }) => {
    const line = (ms: number): string => (ms < 0.5 ? call : `await sleep(${Math.round(ms)}); ${call}`);
    const [first = 0, ...again] = gapsMs;
    if (again.length < loopsFrom) return gapsMs.map(line);
    const meanMs = again.reduce((sum, ms) => sum + ms, 0) / again.length;
    return [line(first), `for (let i = 0; i < ${again.length}; i++) { ${line(meanMs)} }`];
  });
}

/** The code that starts and calls a node. Nodes run in the script's process, unless one has to be killed or paused. */
function nodesOf(play: Play, part: Part, isForked: boolean, isCut: boolean) {
  const { servers, settings, leaseMs, kind } = play;
  const needs = servers.map((server) => {
    const [name, port] = [
      literal(server),
      isCut ? `await proxy(name, ${literal(server)})` : `ports[${literal(server)}]`,
    ];
    return `${name}: { host, port: ${port} }`;
  });
  const more = [`settings: ${JSON.stringify(settings)}`, ...(kind === 'lock' ? [`leaseMs: ${leaseMs}`] : [])];
  const begin = `async function startNode(name) {
  const needs = {${needs.length === 0 ? '' : ` ${needs.join(', ')} `}};
  const context = { name, needs, directory: folder(name), ${more.join(', ')} };`;
  const adapter = `const adapter = await start(${part.gets === undefined ? 'context' : `{ ...context, ${part.gets} }`});`;
  const own = part.inNode?.name;
  const node = own === undefined ? 'adapter' : `{ ${own}: (given) => ${own}(adapter, given) }`;
  if (!isForked) return { child: null, startNode: `${begin}\n  ${adapter}\n  nodes[name] = ${node};\n}` };
  return {
    child: `// A node is this script in a process of its own, which does what it is asked for.
if (process.argv[2]) {
  const context = JSON.parse(process.argv[2]);
  ${adapter}
  process.on('message', async ({ id, method, given }) => {
    const [{ status, value }] = await Promise.allSettled([${own === undefined ? 'adapter[method](' : `${own}(adapter, `}...given)]);
    process.send({ answers: id, status, value: typeof value === 'string' ? value : null });
  });
  process.send('ready');
  await once(process, 'disconnect').then(() => process.exit());
}`,
    startNode: `${begin}
  const child = (running[name] = fork(import.meta.filename, [JSON.stringify(context)]).on('error', ignore));
  await once(child.on('exit', (code) => end(\`\${name} ${endedText} with code \${code}\`)), 'message');
  child.on('message', (news) => (news.answers ? child.emit(news.answers, news) : heard.push(news)));
  const ask = (method) => (...given) => new Promise((resolve, reject, id = crypto.randomUUID()) => {
    child.once(id, ({ status, value }) => (status === 'fulfilled' ? resolve : reject)(value)).send({ id, method, given });
  });
  nodes[name] = { ${part.methods.map((method) => `${method}: ask('${method}')`).join(', ')} };
}`,
  };
}

const modules: Readonly<Record<string, readonly string[]>> = {
  child_process: ['fork', 'spawn'],
  events: ['once'],
  fs: ['mkdirSync', 'mkdtempSync', 'rmSync'],
  net: ['connect', 'createServer'],
  os: ['tmpdir'],
};

const importsOf = (text: string): readonly string[] =>
  Object.entries(modules).flatMap(([module, names]) => {
    const used = names.filter((name) => new RegExp(`(?<![.\\w])${name}\\(`).test(text));
    return used.length === 0 ? [] : [`import { ${used.join(', ')} } from 'node:${module}';`];
  });

/** Long enough for a client to notice a broken connection, and to connect again. */
const crashesWithinS = 15;

export function scriptOf(play: Play): string {
  const { kind, adapter, nodes, servers, steps, shows, withinS } = play;
  const part = parts[kind](play);
  const count = (...names: readonly string[]): number => steps.filter(({ f }) => names.includes(f)).length;
  const hits = (f: string, some: readonly string[]): boolean =>
    steps.some((step) => step.f === f && some.includes(step.args[0] ?? ''));
  const used = (all: Readonly<Record<string, string>>) =>
    Object.keys(all).flatMap((name) => (count(name) > 0 ? [all[name]] : []));
  const isForked = hits('kill', nodes) || hits('pause', nodes);
  const isCut = count('cut') > 0;
  const { child, startNode } = nodesOf(play, part, isForked, isCut);
  const tells = /\btell\(/.test(`${part.gets ?? ''} ${part.inNode?.text ?? ''}`);
  const hasProcesses = isForked || servers.length > 0;
  const isHealed = count('join', 'resume', 'startRedis', 'startNode') >= count('cut', 'pause', 'kill');
  const variables = {
    names: `[${nodes.map(literal).join(', ')}]`,
    nodes: '{}',
    ...(hasProcesses ? { running: '{}' } : {}),
    ...(tells || isForked ? { heard: '[]' } : {}),
  };
  const stop = "Object.values(running).forEach((one) => one.kill('SIGKILL'))";

  const paragraphs = [
    [
      `const [${Object.keys(variables).join(', ')}] = [${Object.values(variables).join(', ')}];`,
      'const ignore = () => {};',
      tells && `const tell = (news) => ${isForked ? 'process.send' : 'heard.push'}(news);`,
      part.inNode?.text,
      child,
    ],
    [
      'const home = mkdtempSync(`${tmpdir()}/reproduce-`);',
      'const folder = (name) => mkdirSync(`${home}/${name}`, { recursive: true }) ?? `${home}/${name}`;',
      "const end = (wrong) => (console.log(wrong ? `broken: ${wrong}` : 'holds'), process.exit(wrong ? 1 : 0));",
      hasProcesses && `process.on('SIGTERM', () => process.exit(2)).on('exit', () => ${stop});`,
      "process.on('SIGINT', () => process.exit(2)).on('exit', () => rmSync(home, { recursive: true, maxRetries: 9 }));",
      servers.length > 0 && redis(hits('kill', servers)),
      isCut && proxy,
      startNode,
      ...used(faults),
      part.state,
      ...used(part.operations),
    ],
    [
      ...servers.map((server) => `await startRedis(${literal(server)});`),
      'await Promise.all(names.map(startNode)).then(() => sleep(1000));',
      shows === 'crash' &&
        !isForked &&
        `process.on('uncaughtException', (error) => end(\`a node ${endedText}: \${error}\`));`,
      ...stepLines(steps),
      shows === 'crash' ? `await sleep(${1000 * (isHealed ? crashesWithinS : withinS)});\nend(false);` : part.verdict,
    ],
  ];
  const body = paragraphs.map((lines) => lines.filter((line) => typeof line === 'string').join('\n')).join('\n\n');
  return [
    `// Plays a failure, and says "broken" or "holds". It needs Node.js${servers.length > 0 ? ', redis-server' : ''} and the adapter that it imports.`,
    ...importsOf(body),
    "import { setTimeout as sleep } from 'node:timers/promises';",
    `import { start } from ${literal(adapter)};`,
    `\n${body}\n`,
  ].join('\n');
}
