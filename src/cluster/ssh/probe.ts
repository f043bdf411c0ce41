/** Asks a host what it has and what Clew may do there. It changes nothing on the host. */

import { isIPv4 } from 'node:net';
import { messageOf, RunError, UsageError } from '../../core/errors.ts';
import { isPrivateAddress } from '../../core/private-networks.ts';
import { leastNode } from '../../core/require-node.mjs';
import { queueScript } from '../delay-queue.ts';
import { findTool, runCommand } from '../tools.ts';
import { reaperFunction } from './guard.ts';
import type { SshHost } from './hosts.ts';

/** Each capability is true, or the reason why the host lacks it. */
export interface HostFacts extends Readonly<Record<'filter' | 'duplicate' | 'delay' | 'clock', true | string>> {
  readonly host: SshHost;
  /** Its IPv4 address for nodes and clients. */
  readonly address: string;
  /** The address from which it sees the login. */
  readonly loginFrom: string;
  /** The port of its SSH server. */
  readonly sshPort: number;
  /** What to put before a command that needs root. */
  readonly asRoot: readonly string[];
  /** Whether its agent can find processes that have left their parent and their session. */
  readonly adoptsOrphans: boolean;
  /** The path of a Node.js that is new enough; null: Clew sends its own. */
  readonly node: string | null;
}

/** Prints a line `clew NAME VALUE` for each fact. `nft -c` only checks, and `unshare -n` makes a network of its own. */
const script = `{
PATH="$PATH:/usr/sbin:/sbin"
say() { echo "clew $1 $(echo "$2" | head -n 1)"; }
try() { name=$1; shift; if said=$("$@" 2>&1); then say "$name" ok; else say "$name" "\${said:-failed}"; fi; }
say system "$(uname -sm)"
say connection "$SSH_CONNECTION"
say node "$(node -p 'parseInt(process.versions.node) + " " + process.execPath' 2>/dev/null)"
${reaperFunction}
try reaper as_reaper true
say ptrace "$(cat /proc/sys/kernel/yama/ptrace_scope 2>/dev/null)"
if [ "$(id -u)" = 0 ]; then root=; say root itself; elif sudo -n true 2>/dev/null; then root='sudo -n'; say root sudo; else exit 0; fi
table='add table ip clew; add chain ip clew hold { type filter hook prerouting priority 0; }'
try filter $root nft -c "$table; add rule ip clew hold meta random < 5 limit rate over 9 bytes/second drop"
try duplicate $root nft -c "$table; add rule ip clew hold dup to ip daddr"
try delay $root unshare -n sh -ec "perl -e 1; nsenter -V >/dev/null; nft '$table'; $(cat <<'END'
${queueScript}
END
)"
exit 0
} </dev/null
`;

const machines: Readonly<Record<string, string>> = { x64: 'x86_64', arm64: 'aarch64' };

async function factsOf(host: SshHost): Promise<HostFacts> {
  const { destination: name, ssh } = host;
  const output = await runCommand({ argv: [...ssh, 'sh'], input: script }).catch((thrown: unknown) => {
    const why = messageOf(thrown).replace(/^.*? ended with [^:]*: /s, '');
    throw new RunError(`can't log in to ${name}: ${why} ("ssh ${name}" has to work without a prompt)`);
  });
  const facts = new Map([...output.matchAll(/^clew (\w+) (.*)$/gm)].map(([, fact = '', value = '']) => [fact, value]));
  const system = facts.get('system') ?? 'unknown';
  if (!system.startsWith('Linux ')) throw new UsageError(`hosts have to run Linux, and ${name} is ${system}`);
  const [loginFrom = '', , own = '', port = '22'] = (facts.get('connection') ?? '').split(' ');
  const address = host.address ?? own.replace(/^::ffff:/, '');
  if (!isIPv4(address))
    throw new UsageError(`${name} was not reached over IPv4: name its address, as in ${name}=10.0.0.5`);
  if (host.address === null && !isPrivateAddress(address))
    throw new UsageError(
      `${name} was reached at the public address ${address}, where anyone could use the servers of a test: ` +
        `name a private one, as in ${name}=10.0.0.5, or ${name}=${address} if a firewall protects it`,
    );
  const [, major = '0', path = ''] = /^(\d+) (.*)$/.exec(facts.get('node') ?? '') ?? [];
  const node = Number(major) >= leastNode ? path : null;
  if (node === null && (process.platform !== 'linux' || system !== `Linux ${machines[process.arch] ?? ''}`))
    throw new UsageError(
      `${name} needs Node.js ${leastNode} or newer in its PATH: this machine's does not run on ${system}`,
    );
  const root = facts.get('root');
  const able = (fact: string, needs: string): true | string => {
    if (root === undefined) return `${name} needs a login as root, or sudo without a password`;
    return facts.get(fact) === 'ok' ? true : `${name} needs ${needs} (${facts.get(fact) ?? 'no answer'})`;
  };
  const mayTrace = Number(facts.get('ptrace')) < (root === 'itself' ? 3 : 2);
  return {
    host,
    address,
    node,
    adoptsOrphans: facts.get('reaper') === 'ok',
    loginFrom: loginFrom.replace(/^::ffff:/, ''),
    sshPort: Number(port) || 22,
    asRoot: root === 'sudo' ? ['sudo', '-n'] : [],
    filter: able('filter', 'nftables'),
    duplicate: able('duplicate', '"dup" in nftables'),
    delay: able('delay', 'nftables, NFQUEUE, perl and util-linux'),
    clock: !system.endsWith('x86_64')
      ? `clocks of servers can be set on x86-64 only, and ${name} is ${system}`
      : mayTrace || `${name} does not allow ptrace, which sets the clock of a process`,
  };
}

/** Each run of a series would ask again. */
const known = new Map<string, HostFacts>();

/** Throws a RunError for a host that can't be reached, and a UsageError for one that can't be used. */
export async function probeHosts(hosts: readonly SshHost[]): Promise<readonly HostFacts[]> {
  if (findTool('ssh') === null) throw new UsageError('--cluster ssh needs the program "ssh" (package openssh-client)');
  const all = await Promise.all(
    hosts.map(async (host) => {
      const key = JSON.stringify(host);
      const facts = known.get(key) ?? (await factsOf(host));
      known.set(key, facts);
      return facts;
    }),
  );
  for (const { address, host } of all) {
    const other = all.find((one) => one.address === address && one.host !== host);
    if (other !== undefined || (all.length > 1 && address.startsWith('127.'))) {
      const who =
        other === undefined ? `${host.destination} has` : `${host.destination} and ${other.host.destination} both have`;
      throw new UsageError(
        `${who} the address ${address}: name the one that the other hosts reach, as in ${host.destination}=10.0.0.5`,
      );
    }
  }
  return all;
}
