/** The text of a script that plays a failure on real processes, and needs nothing but Node.js, `redis-server` and the library. */

import type { HostConfig, PromiseKind } from './adapters.ts';

/** What the script does at a time: a function of its own, and the arguments. */
export interface ScriptStep {
  readonly atMs: number;
  readonly does: string;
  readonly given: readonly (string | number)[];
}

export interface Play extends Pick<HostConfig, 'settings' | 'leaseMs' | 'toldWithinMs' | 'withinS'> {
  readonly kind: ScriptedKind;
  /** The adapter, as the script imports it. */
  readonly adapter: string;
  readonly nodes: readonly string[];
  /** The names of the Redis servers. */
  readonly servers: readonly string[];
  readonly steps: readonly ScriptStep[];
}

export type ScriptedKind = Exclude<PromiseKind, 'file'>;

interface Part {
  /** In a node: what it offers besides the methods of `adapter`. */
  readonly node?: string;
  /** The operations, and `judge`, which resolves to what is wrong. */
  readonly control: string;
}

const awaited = (operation: string, method: string, isThere: string, lacks: string, withinS: number): Part => ({
  control: `const acknowledged = [];
const ${operation} = async (node, id = randomUUID()) => (await ask(node, '${method}', id), acknowledged.push(id));
async function judge() {
  const lost = () => acknowledged.filter((id) => !${isThere});
  for (let ms = 0; ms < ${1000 * withinS} && (ms < 3000 || lost().length > 0); ms += 100) await sleep(100);
  return lost().length > 0 && \`\${lost().length} acknowledged, and ${lacks} in ${withinS} s\`;
}`,
});

const parts: Readonly<Record<ScriptedKind, (play: Play) => Part>> = {
  jobs: ({ withinS }) => awaited('addJob', 'add', 'heard.some(({ done }) => done === id)', 'not run', withinS),
  messages: ({ withinS }) =>
    awaited(
      'publish',
      'publish',
      'nodes.every((at) => heard.some(({ done, node }) => done === id && node === at))',
      'not at each node',
      withinS,
    ),
  lock: ({ leaseMs, toldWithinMs }) => ({
    node: `work: (holder) => adapter.hold(async (isHeld) => {
    for (let ms = 0; ms < ${2.5 * leaseMs}; ms += 100) if (isHeld()) process.send({ holder, at: Date.now() }), await sleep(100); else break;
  })`,
    control: `const hold = (node) => ask(node, 'work', randomUUID());
async function judge() {
  await sleep(${5 * leaseMs});
  const holders = [...Map.groupBy(heard.filter(({ holder }) => holder), ({ holder }) => holder).values()];
  const shared = (a, b) => 100 * a.filter(({ at }) => at > b[0].at && at < b.at(-1).at).length;
  for (const a of holders) for (const b of holders)
    if (a !== b && shared(a, b) >= ${toldWithinMs}) return \`\${a[0].node} and \${b[0].node} both held the lock for \${shared(a, b)} ms\`;
}`,
  }),
  caches: () => ({
    control: `const keys = [];
const setAtOnce = (_, key = randomUUID()) => Promise.all(nodes.map((node) => ask(node, 'set', key, node))).then(() => keys.push(key));
const setInTurns = async (_, key = randomUUID()) => { for (const node of nodes) await ask(node, 'set', key, node); keys.push(key); };
async function judge() {
  await sleep(10_000);
  for (const key of keys) {
    const values = await Promise.all(nodes.map((node) => ask(node, 'get', key)));
    if (new Set(values.filter(Boolean)).size > 1) return \`after 10 s, \${nodes.join(' and ')} have the values of \${values.join(' and ')}\`;
  }
}`,
  }),
  invalidation: () => ({
    node: `async change(key) {
    const loading = Promise.resolve(adapter.get(key)).catch(() => {});
    await once(loads, key);
    changed.add(key);
    await adapter.forget(key);
    await loading;
    return adapter.get(key);
  }`,
    control: `const values = [];
const changeWhileLoading = async (node) => values.push(ask(node, 'change', randomUUID()));
const judge = async () => (await Promise.all(values)).includes('old') && 'the old value stays after it was forgotten';`,
  }),
};

const loading = `const [changed, loads] = [new Set(), new EventEmitter()];
const load = (key) => (setImmediate(() => loads.emit(key)), sleep(200, changed.has(key) ? 'new' : 'old'));
`;

/** Functions for faults, by their names. A script has those that its steps use. */
const faults: Readonly<Record<string, string>> = {
  kill: "const kill = (name) => (running[name].removeAllListeners('exit').kill('SIGKILL'), once(running[name], 'exit'));",
  pause: "const pause = (name) => running[name].kill('SIGSTOP');",
  resume: "const resume = (name) => running[name].kill('SIGCONT');",
  cut: 'const cut = (from, to) => void (links[`${from} ${to}`] ??= { holds: 0 }).holds++;',
  join: 'const join = (from, to) => void links[`${from} ${to}`].holds--;',
};

const proxies = `const [ports, links] = [{}, {}];
const listen = async (server) => (await once(server.listen(0, host), 'listening'), server.address().port);
/** Passes on what arrives, in its order, while the link is not cut. */
async function pass(from, to, link) {
  try { for await (const data of from) { while (links[link]?.holds > 0) await sleep(5); to.write(data); } } catch {}
  to.destroy();
}
const proxy = async (node, server) => ({ host, port: await listen(createServer((near) => {
  const far = connect(ports[server], host).on('error', () => {});
  pass(near, far, \`\${node} \${server}\`), pass(far, near, \`\${server} \${node}\`);
})) });
async function startRedis(name) {
  const spare = createServer();
  ports[name] ??= await listen(spare).finally(() => spare.close());
  running[name] = spawn('redis-server', ['--bind', host, '--port', ports[name], '--dir', folder(name), '--appendonly', 'yes', '--appendfsync', 'always']);
  await new Promise((ready) => running[name].stdout.on('data', (text) => text.includes('Ready to accept') && ready()));
}
`;

/** How a script says that a node has crashed. */
export const endedWords = 'ended by itself';

const indented = (text: string): string => text.replaceAll(/^(?=.)/gm, '  ');
const literal = (value: unknown): string => JSON.stringify(value);

function stepLines(steps: readonly ScriptStep[]): string {
  return steps
    .flatMap(({ atMs, does, given }, i) => {
      const ms = Math.round(atMs - (steps[i - 1]?.atMs ?? 0));
      const call = `${does}(${given.map(literal).join(', ')})`;
      // Operations and starts go on beside what follows.
      return [
        ...(ms > 0 ? [`await sleep(${ms});`] : []),
        does in faults ? `await ${call};` : `${call}.catch(() => {});`,
      ];
    })
    .join('\n');
}

export function scriptOf(play: Play): string {
  const { kind, adapter, nodes, servers, steps, settings, leaseMs } = play;
  const { node, control } = parts[kind](play);
  const hasRedis = servers.length > 0;
  const hasLoads = kind === 'invalidation';
  const used = Object.entries(faults).filter(([name]) => steps.some(({ does }) => does === name));
  const needs = servers.map((server) => `${literal(server)}: await proxy(name, ${literal(server)})`).join(', ');
  const inNode = `${hasLoads ? loading : ''}const { start } = await import(${literal(adapter)});
const adapter = await start({ ...JSON.parse(process.argv[2]), ${hasLoads ? 'load' : 'done: async (done) => void process.send({ done })'} });
${node === undefined ? '' : `const own = { ${node} };\n`}process.on('message', async ({ id, name, given }) => {
  try { const value = await ${node === undefined ? 'adapter' : 'own'}[name](...given); process.send({ id, value: typeof value === 'string' ? value : null }); }
  catch (error) { process.send({ id, error: String(error) }); }
}).on('disconnect', () => process.exit()).send({ id: 'ready' });`;
  const inControl = `const [nodes, host, running, heard, answers] = [${literal(nodes)}, '127.0.0.1', {}, [], new EventEmitter()];
const home = mkdtempSync(\`\${tmpdir()}/reproduce-\`);
const folder = (name) => (mkdirSync(\`\${home}/\${name}\`, { recursive: true }), \`\${home}/\${name}\`);
const end = (wrong) => (console.log(wrong ? \`broken: \${wrong}\` : 'holds'), process.exit(wrong ? 1 : 0));
process.on('exit', () => (Object.values(running).forEach((one) => one.kill('SIGKILL')), rmSync(home, { recursive: true, maxRetries: 9 })));
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(2));
${hasRedis ? proxies : ''}async function startNode(name) {
  const context = { name, needs: { ${needs} }, directory: folder(name), settings: ${literal(settings)}, leaseMs: ${leaseMs} };
  running[name] = fork(import.meta.filename, [JSON.stringify(context)]).on('error', () => {});
  running[name].on('message', (message) => (heard.push({ ...message, node: name }), answers.emit(message.id, message)));
  running[name].on('exit', (code) => end(\`\${name} ${endedWords} with code \${code}\`));
  await once(running[name], 'message');
}
async function ask(node, name, ...given) {
  const id = randomUUID();
  running[node].send({ id, name, given });
  const [{ value, error }] = await once(answers, id);
  return error ? Promise.reject(new Error(error)) : value;
}
${[...used.map(([, text]) => text), control].join('\n')}

${servers.map((server) => `await startRedis(${literal(server)});\n`).join('')}await Promise.all(nodes.map(startNode));
await sleep(1000);
${stepLines(steps)}
end(await judge());`;
  return `// Plays a failure on real processes, and says "broken" or "holds". It needs Node.js${hasRedis ? ', redis-server' : ''} and the adapter that it imports.
import { fork${hasRedis ? ', spawn' : ''} } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
${hasRedis ? "import { connect, createServer } from 'node:net';\n" : ''}import { tmpdir } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';

if (process.argv[2]) {
  // A node.
${indented(inNode)}
} else {
${indented(inControl)}
}
`;
}
