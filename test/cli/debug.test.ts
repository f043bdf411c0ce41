/** `clew debug`, with real gdb and Node's inspector. `test/slow/go/delve.test.ts` has Delve. */

// @module-tag long

import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import { findTool } from '../../src/cluster/tools.ts';
import { exitCodes } from '../../src/core/errors.ts';
import { formatPlan } from '../../src/store/plan.ts';
import { answerToOtherUser, canBeOtherUser } from '../other-user.ts';
import { canCompile, compile } from '../sim/linux/compile.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { clew, clewAlone, main } from './clew.ts';
import { defineIdCluster, requestsPlan, storeRun } from './debugged-run.ts';

const folder = temporaryFolder('debug');
type Stored = Awaited<ReturnType<typeof storeRun>>;

/** Starts `clew debug --port 0`, and waits until it has printed what `pattern` matches. */
async function startWaiting(words: readonly string[], pattern: RegExp) {
  const child = execa(process.execPath, [main, 'debug', ...words, '--port', '0'], { reject: false, timeout: 100_000 });
  const found = await new Promise<string>((resolve, reject) => {
    let printed = '';
    child.stderr.on('data', (chunk) => {
      const [match] = pattern.exec((printed += String(chunk))) ?? [];
      if (match !== undefined) resolve(match);
    });
    void child.then(() => reject(new Error(printed)));
  });
  return { child, found };
}

describe.runIf(canCompile && findTool('gdb') !== null)('clew debug, on a program in C', () => {
  const faults = [
    { kind: 'hold', node: 'n1', site: 'entry of successor', stops: 'thread', atMs: 350, untilMs: 450 },
    { kind: 'kill', node: 'n1', atMs: 650, untilMs: 750 },
  ];
  let system: string;
  let stored: Stored;
  const gdb = (where: string, commands: readonly string[], env = {}) => {
    // The C library's debug information would take most of the time.
    const script = ['-iex', `set debug-file-directory ${folder}`, ...commands.flatMap((command) => ['-ex', command])];
    return clewAlone(['debug', ...stored.run, ...where.split(' '), '--', '-nx', '-batch', ...script], {
      ...env,
      DEBUGINFOD_URLS: '',
    });
  };

  beforeAll(async () => {
    const program = compile(join(import.meta.dirname, '../sim/linux/programs/debugged.c'), folder, '-g');
    system = defineIdCluster(join(folder, 'c'), program);
    // The time that a process takes to start is otherwise drawn.
    const simulator = { process: { startUs: [50_000] } };
    stored = await storeRun({ ...requestsPlan(system, faults), simulator }, join(folder, 'run'));
  });

  it('stops gdb at a conditional breakpoint, also at a site and after a restart, and the hash stays', async () => {
    const commands = [
      ...['monitor time', 'break *successor if $rdi == 31', 'continue', 'monitor time', 'x/i $pc', 'delete'],
      ...['break successor if id > 45', 'continue', 'print id', 'backtrace', 'print id = 0', 'shell sleep 5'],
      ...['delete', 'break recover', 'continue', 'next 4', 'print *last', 'delete', 'continue'],
    ];
    const { code, stdout, stderr } = await gdb('--node n1 --at 250ms', commands, { CLEW_TURN_LIMIT: '4' });
    expect(stdout).toMatch(/successor \(id=51\)[^]*\$1 = 51\n[^]*in issue [^]*in serve [^]*libc\.so/);
    // The site holds the thread first.
    expect(stderr).toMatch(/^0\.25s\n0\.45\d*s\n/m);
    expect(stdout).toContain('<successor>:\tpush');
    expect(stderr).toContain('Cannot access memory');
    expect(stderr).toContain('n1 has restarted at 0.8s,');
    expect(stdout).toMatch(/recover \(first=1\)[^]*\$2 = 61\n/);
    expect(stdout).toContain(stored.same);
    expect(code).toBe(0);
  });

  it('stops at an operation, steps over a system call, and shows a crash', { tags: ['exhaustive'] }, async () => {
    const commands = [
      'break getpid',
      'continue',
      'delete',
      'stepi 3',
      'print $rax',
      'continue',
      'print id',
      'continue',
    ];
    const { stdout, stderr } = await gdb('--at op:1', commands);
    expect(stderr).toMatch(/^stopped at 0\.1s.*\nn2: debugged/m);
    expect(stdout).toMatch(/\$1 = 101\n[^]*SIGSEGV[^]*in issue [^]*\$2 = 102\n/);
    expect(stdout).toContain(stored.same);
  });

  it('waits on the loopback address, and goes on when the debugger vanishes', { tags: ['exhaustive'] }, async () => {
    const { child, found } = await startWaiting([...stored.run, '--node', 'n1', '--at', '0'], /(?<=127\.0\.0\.1:)\d+/);
    const socket = connect(Number(found), '127.0.0.1').setEncoding('latin1');
    socket.write('noise$mffffffffffffffff,8#00$Z0,0,1#00$vCont;s:ffff#00');
    let replies = '';
    for await (const text of socket) if ((replies += text as string).split('$E01#').length > 3) break;
    expect((await child).stdout).toBe(stored.same);
  });

  it('copies the files of that moment, with stores to a mapping, and prints the stacks', async () => {
    const files = join(folder, 'files');
    const { stdout } = await clew(['debug', ...stored.run, '--at', '0.42', '--disk', files, '--stacks']);
    const lastAt = (node: string): bigint => readFileSync(join(files, node, 'nodes', node, 'last')).readBigInt64LE();
    expect([lastAt('n1'), lastAt('n2')]).toEqual([31n, 42n]);
    expect(stdout).toMatch(/== n1[^]*issue[^]*== n2/);
    expect(stdout).toContain(stored.same);
  });

  it.each([
    ['--node n1 --at 0.7', /n1 is down at 0\.7s/],
    ['--node n1 --at 10m', /the run ends at [\d.]+s/],
    ['--at op:999', /no operation 999/],
    ['--at soon', /expected a time/],
    ['--at 1', /name the node/],
    ['--node n3 --at 1', /unknown node "n3"/],
    ['--node n1 --at 1 --process nginx', /unknown process "nginx"/],
    ['--node n1 --at 1 --debugger dlv', /no Go program/],
    ['--node n1 --at 1 --symbols /bin/sh', /has other code than/],
    ['--at 1 --disk .', /not empty/],
    ['--at 1 --disk /proc/files', /--disk \/proc\/files: /],
  ])('refuses %s', async (words, message) => {
    const { code, stderr } = await clew(['debug', ...stored.run, ...words.split(' ')]);
    expect(stderr).toMatch(message);
    expect(code).toBe(exitCodes.usage);
  });

  it('refuses a run on a real cluster', async () => {
    const file = join(folder, 'real.json');
    writeFileSync(file, formatPlan({ ...requestsPlan(system), cluster: 'netns' }));
    const { stderr } = await clew(['debug', file, '--system', system, '--node', 'n1', '--at', '1']);
    expect(stderr).toContain('ran on a real cluster (netns)');
  });

  it('says so if the replay is not the stored run', async () => {
    const { run } = await storeRun(requestsPlan(system), join(folder, 'changed'));
    writeFileSync(join(folder, 'changed/schedule.json'), formatPlan(requestsPlan(system, [], 2)));
    const { code, stdout, stderr } = await clew(['debug', ...run, '--at', 'end', '--stacks']);
    expect(stderr).toContain('differs from the stored run since operation');
    expect(stdout).toContain('stopping has changed nothing');
    expect(stdout).not.toContain('event by event');
    expect(code).toBe(exitCodes.unknown);
  });
});

const server = `import { createServer } from 'node:net';
let last = Number(process.argv[2]);
createServer((socket) => socket.on('error', () => {}).once('data', () => {
  socket.end(String((last += 10)));
})).listen(7000);
`;

interface InspectorMessage {
  readonly method?: string;
  readonly params?: { readonly hitBreakpoints?: readonly string[]; readonly callFrames: { callFrameId: string }[] };
  readonly result?: { readonly result?: { readonly value: unknown } };
}

it(
  "clew debug stops Node's inspector at a breakpoint of one node, and the hash stays",
  { tags: ['posix'] },
  async () => {
    const script = join(folder, 'node/server.mjs');
    const system = defineIdCluster(join(folder, 'node'), 'node', script);
    writeFileSync(script, server);
    const { run, same } = await storeRun(requestsPlan(system), join(folder, 'node-run'));
    const { child, found } = await startWaiting([...run, '--node', 'n2', '--at', '0.95'], /ws:.*node inspect \S+\n/s);
    const [own, offered] = found.match(/127\.0\.0\.1:\d+/g) ?? [];
    if (process.platform === 'linux') expect((await fetch(`http://${own}/json/list`)).ok).toBe(false);
    if (canBeOtherUser) expect(await answerToOtherUser(offered ?? '', 'GET /json HTTP/1.0\r\n\r\n')).toBe('');
    const [target] = (await (await fetch(`http://${offered}/json/list`)).json()) as [{ webSocketDebuggerUrl: string }];
    const socket = new WebSocket(target.webSocketDebuggerUrl);
    const values: unknown[] = [];
    let id = 0;
    const send = (method: string, params = {}): void => socket.send(JSON.stringify({ id: ++id, method, params }));
    socket.addEventListener('open', () => {
      send('Debugger.enable');
      const condition = "clewNode === 'n2' && last < 110";
      send('Debugger.setBreakpointByUrl', { urlRegex: 'server\\.mjs', lineNumber: 3, condition });
      send('Runtime.runIfWaitingForDebugger');
    });
    socket.addEventListener('message', ({ data }) => {
      const { method, params, result } = JSON.parse(data as string) as InspectorMessage;
      if (result?.result !== undefined) values.push(result.result.value);
      if (method !== 'Debugger.paused') return;
      const [{ callFrameId } = { callFrameId: '' }] = params?.callFrames ?? [];
      if (params?.hitBreakpoints?.length === 1)
        send('Debugger.evaluateOnCallFrame', { callFrameId, expression: '`${last} at ${clewTime.slice(0, 3)}`' });
      send('Debugger.resume');
    });
    expect((await child).stdout).toBe(same);
    expect(values).toEqual(['92 at 1.0', '102 at 1.1']);
  },
);

it('clew debug holds a protocol at its moment until the inspector is attached', { tags: ['posix'] }, async () => {
  const store = join(folder, 'raft');
  await clew(['test', 'raft', '--cluster', 'sim', '--time-limit', '3', '--faults', 'none', '--store', store]);
  const { child, found } = await startWaiting(
    [join(store, 'latest'), '--node', 'n1', '--at', '1'],
    /ws:.*waiting for/s,
  );
  const socket = new WebSocket(found.split('\n')[0] ?? '');
  await once(socket, 'open');
  socket.send(JSON.stringify({ id: 1, method: 'Runtime.evaluate', params: { expression: 'clewTime' } }));
  const [{ data }] = (await once(socket, 'message')) as [{ data: string }];
  child.kill('SIGKILL');
  expect((JSON.parse(data) as InspectorMessage).result?.result?.value).toBe('1s');
});
