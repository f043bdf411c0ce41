/** Shell scripts that find out which packet faults the kernel supports inside a node's network namespace. */

import { queueScript } from './delay-queue.ts';

/** Each feature is true, or the reason why it is unavailable. */
export type NodeFeatures = Readonly<Record<'duplicate' | 'delay' | 'reorder' | 'netem' | 'queue', true | string>>;

/** In order: each depends on those before it. They leave their rules in the namespace, and on the interface `device`. */
export const nodeProbes = (device: string) => ({
  node: `nft -f - <<'END'
table ip clew {
  chain hold {
    type filter hook postrouting priority mangle; policy accept;
    ip daddr 10.0.0.2 meta random < 5 meta mark set 1 meta priority set 1:2
  }
}
END`,
  duplicate: 'nft add rule ip clew hold dup to ip daddr',
  netem:
    `tc qdisc add dev ${device} root handle 1: prio bands 3 priomap 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 && ` +
    `tc qdisc add dev ${device} parent 1:2 netem delay 1ms 1ms rate 10gbit limit 10000`,
  queue: `perl -e 'socket(my $socket, 16, 3, 12) or die "no netlink socket: $!"' && { ${queueScript}; }`,
});

/** One script that prints a line for each probe. */
export const probeScript = (probes: Readonly<Record<string, string>>): string =>
  Object.entries(probes)
    .map(
      ([name, script]) =>
        `if said=$( { ${script}\n} 2>&1 >/dev/null); then echo "${name} ok"; else echo "${name} no $(echo "$said" | head -n 1)"; fi\n`,
    )
    .join('');

/** What such a script has printed. */
interface ProbeOutput {
  readonly stdout: string;
  readonly stderr?: string;
}

export function probeResult({ stdout, stderr = '' }: ProbeOutput, name: string): true | string {
  const line = stdout.split('\n').find((candidate) => candidate.startsWith(`${name} `));
  if (line === `${name} ok`) return true;
  const reasons = [line?.slice(name.length + 4).trim(), stderr.trim().split('\n').at(-1)];
  return reasons.find((reason) => reason !== undefined && reason !== '') ?? 'it was not allowed';
}

export function nodeFeatures(output: ProbeOutput): NodeFeatures {
  const [netem, queue] = [probeResult(output, 'netem'), probeResult(output, 'queue')];
  const isEither = netem === true || queue === true;
  const delay = isEither ? probeResult(output, 'node') : `needs the kernel's netem (${netem}) or NFQUEUE (${queue})`;
  return { duplicate: probeResult(output, 'duplicate'), delay, reorder: delay, netem, queue };
}
