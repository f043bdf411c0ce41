/** Probes which clusters and tools work on this machine, for `clew doctor`. It leaves no lasting changes. */

import { release, type } from 'node:os';
import { isAbsolute } from 'node:path';
import { execa } from 'execa';
import type { Leftovers } from '../../cluster/docker/clean.ts';
import { isTimeout } from '../../cluster/settled.ts';
import { findTool, probeEnvironment } from '../../cluster/tools.ts';
import { messageOf } from '../../core/errors.ts';
import { whyNoLinux } from '../../core/linux-support.ts';

/** The result of probing one tool or feature. */
export interface MachineFinding {
  readonly name: string;
  /** Null if the probe timed out. */
  readonly there: boolean | null;
  /** Its version and capabilities, or why it is missing. */
  readonly detail: string;
  /** What it is for. */
  readonly neededFor: string;
  /** What to do when it is missing. */
  readonly get: string;
}

interface Answer {
  /** Null if the program timed out. */
  readonly ok: boolean | null;
  /** Its output in one line, or its errors if it failed. */
  readonly text: string;
}

/** Runs a program to its end and never throws. */
export type RunProgram = (command: string, ...args: readonly string[]) => Promise<Answer>;

const endsWithinMs = 5_000;
const notInstalled: Answer = { ok: false, text: 'not installed, or not in PATH' };

export const runProgram: RunProgram = async (command, ...args) => {
  // On Windows, cmd.exe would be started for a missing program, and complain in its own words.
  if (process.platform === 'win32' && !isAbsolute(command) && findTool(command) === null) return notInstalled;
  const env = probeEnvironment();
  const result = await execa(command, args, { env, reject: false, timeout: endsWithinMs, stdin: 'ignore' });
  if (result.timedOut) return { ok: null, text: `did not answer within ${endsWithinMs / 1000} s` };
  if (result.code === 'ENOENT') return notInstalled;
  const [first, second] = result.failed ? [result.stderr, result.stdout] : [result.stdout, result.stderr];
  const text = (first.trim() || second.trim()).replaceAll(/\s*\n\s*/g, '; ');
  return { ok: !result.failed, text: text === '' && result.failed ? (result.shortMessage ?? '') : text };
};

const apt = (packages: string): string => `Debian, Ubuntu: apt install ${packages}`;

/** Tries `script` in a network namespace of its own, which goes away with it. */
function inNamespace(run: RunProgram, root: boolean, script: string): Promise<Answer> {
  return run('unshare', root ? '-n' : '-Urn', 'sh', '-c', script);
}

async function tool(
  run: RunProgram,
  name: string,
  args: readonly string[],
  neededFor: string,
  get: string,
): Promise<MachineFinding> {
  const { ok, text } = await run(name, ...args);
  return { name, there: ok, detail: text, neededFor, get };
}

/** The finding for a failed probe. After a timeout, the tool may still be present. */
const missing = (why: string, isTimedOut = false): Pick<MachineFinding, 'there' | 'detail'> => ({
  there: isTimedOut ? null : false,
  detail: why,
});

async function docker(isLinux: boolean): Promise<MachineFinding> {
  const { withinSeconds, openEngine } = await import('../../cluster/docker/engine.ts');
  const about = {
    name: 'docker',
    neededFor: 'the docker cluster: real nodes in containers',
    get: isLinux ? apt('docker.io') : 'Docker Desktop',
  };
  try {
    const engine = await openEngine({ isBrief: true });
    const { Version, ApiVersion, Os, Arch } = await withinSeconds(engine.docker.version());
    const { host, from } = engine.address;
    const where = from === null ? host : `${host}, as ${from} says`;
    return { ...about, there: true, detail: `engine ${Version}, API ${ApiVersion}, ${Os}/${Arch}, at ${where}` };
  } catch (thrown) {
    return { ...about, ...missing(messageOf(thrown), isTimeout(thrown)) };
  }
}

async function netns(root: boolean): Promise<MachineFinding> {
  const { features } = await import('../../cluster/namespaces.ts');
  const { network: support, isTimedOut } = features();
  return {
    name: 'netns',
    ...(support === true
      ? { there: true, detail: root ? 'as root' : 'rootless, by user namespaces' }
      : missing(support, isTimedOut)),
    neededFor: 'the netns cluster: real nodes as processes in network namespaces',
    get: '',
  };
}

async function clocks(): Promise<MachineFinding> {
  const { clockSupportInNamespace } = await import('../../cluster/process-clock.ts');
  const support = clockSupportInNamespace();
  return {
    name: 'clocks',
    ...(support === true ? { there: true, detail: 'each server can have its own clock' } : missing(support)),
    neededFor: 'clock faults on real servers such as etcd',
    get: 'Linux on x86-64, with the right to debug processes',
  };
}

async function disks(): Promise<MachineFinding> {
  const { diskFaultsOf } = await import('../../cluster/disks.ts');
  const support = diskFaultsOf(['disk']);
  return {
    name: 'disks',
    ...(support === true ? { there: true, detail: 'ext4 on loop devices, and FUSE' } : missing(support)),
    neededFor: 'the fault disk on real servers; the fault power needs the same without FUSE',
    get: `Linux, root, /dev/fuse, and ${apt('e2fsprogs')}`,
  };
}

async function servers(): Promise<readonly MachineFinding[]> {
  const { bundledServers } = await import('../../sim/servers/index.ts');
  return bundledServers.map(({ doctor }) => doctor());
}

async function chromium(run: RunProgram, isLinux: boolean): Promise<MachineFinding> {
  const names = [process.env['CHROMIUM'], 'chromium', 'chromium-browser', 'google-chrome'];
  const about = {
    name: 'chromium',
    neededFor: 'the browser tests of Clew itself; reports need no browser to be made',
    get: isLinux ? apt('chromium') : 'Chrome or Chromium',
  };
  for (const name of names) {
    if (name === undefined || name === '') continue;
    const { ok, text } = await run(name, '--version');
    if (ok !== false) return { ...about, there: ok, detail: text };
  }
  return { ...about, there: false, detail: 'not installed, or not in PATH (CHROMIUM may name one)' };
}

/** Lists what `clew doctor --clean` would remove. Without a Docker engine there are no containers to list. */
export async function leftBehind(): Promise<Leftovers> {
  const [{ leftInEngine, leftTables }, { withinSeconds, openEngine }, { thisMachine }, { leftovers }] =
    await Promise.all([
      import('../../cluster/docker/clean.ts'),
      import('../../cluster/docker/engine.ts'),
      import('../../cluster/owner.ts'),
      import('../../cluster/workspace.ts'),
    ]);
  const machine = thisMachine();
  const inEngine = async (): Promise<Leftovers> =>
    withinSeconds(leftInEngine(await openEngine({ isBrief: true }), machine));
  const { left, cached } = await inEngine().catch((thrown: unknown) => {
    const why = messageOf(thrown);
    return { left: isTimeout(thrown) ? [`perhaps containers and networks: ${why}`] : [], cached: [] };
  });
  return { left: [...leftovers(), ...left, ...(await leftTables(machine))], cached };
}

/** Tools print markers below the command that failed; the first line has the message. */
const firstOf = (text: string): string => text.split('; ')[0] ?? text;

async function linuxFeatures(run: RunProgram, root: boolean): Promise<readonly MachineFinding[]> {
  const tc = 'tc qdisc add dev lo root netem delay 1ms';
  const base = 'perl -e 1 && { nft "add table inet t; add chain inet t c { type filter hook input priority 0; }';
  const queue = `${base}; add rule inet t c queue num 0 bypass" || iptables -A INPUT -j NFQUEUE --queue-num 0; }`;
  const table = 'nft "add table bridge t; add chain bridge t c { type filter hook forward priority 0; }"';
  const [namespaces, serverClocks, serverDisks] = await Promise.all([netns(root), clocks(), disks()]);
  const [nftables, netem, nfqueue, ip, unshare] = await Promise.all([
    inNamespace(run, root, `nft --version && ${table}`),
    inNamespace(run, root, tc),
    inNamespace(run, root, queue),
    tool(run, 'ip', ['-V'], 'the netns cluster', apt('iproute2')),
    tool(run, 'unshare', ['--version'], 'the netns cluster', apt('util-linux')),
  ]);
  const whyNoNative = whyNoLinux();
  return [
    namespaces,
    ip,
    unshare,
    {
      name: 'nft',
      there: nftables.ok,
      detail: nftables.text,
      neededFor: 'all packet faults, and atomic partitions; without it netns cuts links with ip alone',
      get: apt('nftables'),
    },
    {
      name: 'netem',
      there: netem.ok,
      detail: netem.ok === true ? 'in this kernel' : firstOf(netem.text),
      neededFor: 'delayed and reordered packets between nodes of real clusters',
      get: 'a kernel with sch_netem (modprobe sch_netem), and tc of iproute2',
    },
    {
      name: 'NFQUEUE',
      there: nfqueue.ok,
      detail: nfqueue.ok === true ? 'in this kernel' : firstOf(nfqueue.text),
      neededFor: 'delayed and reordered packets if netem is missing',
      get: 'a kernel with nfnetlink_queue (modprobe nfnetlink_queue), and perl',
    },
    serverClocks,
    serverDisks,
    {
      name: 'native',
      there: whyNoNative === null,
      detail: whyNoNative ?? 'x86-64, with seccomp filters',
      neededFor: 'Linux programs and containers in the simulator',
      get: '',
    },
  ];
}

/** Runs all probes. `run` starts programs; `root` is whether this process runs as root. */
export async function inspect(
  run: RunProgram,
  root: boolean,
  platform: string = process.platform,
): Promise<readonly MachineFinding[]> {
  const isLinux = platform === 'linux';
  // Some probes block this thread. On a busy machine, others that ran meanwhile would time out.
  const features = isLinux ? await linuxFeatures(run, root) : [];
  const needed = isLinux ? await servers() : [];
  const [engine, go, browser] = await Promise.all([
    docker(isLinux),
    tool(
      run,
      'go',
      ['version'],
      'programs in Go, and for etcd and nats in the simulator; 1.23 or newer',
      'https://go.dev/dl',
    ),
    chromium(run, isLinux),
  ]);
  return [
    {
      name: 'node',
      there: true,
      detail: `${process.version} at ${process.execPath}`,
      neededFor: 'everything',
      get: 'https://nodejs.org',
    },
    {
      name: 'kernel',
      there: isLinux,
      detail: `${type()} ${release()}`,
      neededFor:
        'netns, faults of real clocks and disks, and installed servers such as PostgreSQL in the simulator: these need Linux',
      get: platform === 'win32' ? 'WSL 2' : 'a virtual machine or a container with Linux',
    },
    engine,
    ...features,
    go,
    ...needed,
    browser,
  ];
}
