/**
 * Delays packets in user space, for kernels without netem. The kernel holds the packets in a queue (NFQUEUE) until this
 * program releases them. Each packet's mark encodes its delay, so the program needs no configuration. If it exits,
 * packets pass at once. The messages are those of linux/netfilter/nfnetlink_queue.h, on a little-endian machine.
 */

import { fstatSync, read, readSync, writeSync } from 'node:fs';

/** Each network namespace has only one queue. */
const queueNumber = 0;

const delayMaxMs = 0x7fff;
const jitterMaxMs = 0xffff;

/** The mark bit that identifies packets matched by our rules. On its own it means no delay. */
export const markOfOurs = 0x8000_0000;

/** The chain and the rule that `queueScript` adds to the table `mangle` if nftables has no queues. */
export const iptablesQueueRule =
  `PREROUTING -m mark --mark ${markOfOurs}/${markOfOurs} -m mark ! --mark 0/${markOfOurs - 1} ` +
  `-j NFQUEUE --queue-num ${queueNumber} --queue-bypass`;

/**
 * A shell script that sends packets marked for delay to the queue. The network namespace must have the table `ip clew`
 * with a chain `hold`. Some kernels support queues in nftables, some in iptables, most in both.
 */
export const queueScript =
  `nft add rule ip clew hold 'meta mark & ${markOfOurs} != 0 meta mark & ${markOfOurs - 1} != 0 ` +
  `queue num ${queueNumber} bypass' 2>/dev/null || iptables -t mangle -A ${iptablesQueueRule}`;

/** The mark of packets to delay: 15 bits of delay and 16 bits of jitter, both in ms. */
export function markFor(delayMs: number, jitterMs: number): number {
  const [delay, jitter] = [Math.round(delayMs), Math.round(jitterMs)];
  if (delay > delayMaxMs || jitter > jitterMaxMs) throw new RangeError(`a packet can't be ${delay + jitter} ms late`);
  return markOfOurs + delay * 0x1_0000 + jitter;
}

/** The delayed packets, by id. */
export function waiting(random: () => number) {
  const lines = new Map<number, { readonly id: number; readonly at: number }[]>();
  return {
    /** Packets with the same mark leave in the order in which they arrived. */
    add(id: number, mark: number, now: number): void {
      const line = lines.get(mark) ?? [];
      lines.set(mark, line);
      const delayMs = (mark >>> 16) & delayMaxMs;
      const at = now + delayMs + random() * (mark & jitterMaxMs);
      line.push({ id, at: Math.max(at, line.at(-1)?.at ?? 0) });
    },
    /** Removes and returns the ids of the packets that are due. */
    due(now: number): readonly number[] {
      const ids: number[] = [];
      for (const line of lines.values()) {
        const left = line.findIndex(({ at }) => at > now);
        ids.push(...line.splice(0, left < 0 ? line.length : left).map(({ id }) => id));
      }
      return ids;
    },
    /** When the next packet is due; Infinity if there is none. */
    next: (): number => Math.min(...[...lines.values()].map(([first]) => first?.at ?? Infinity)),
  };
}

const subsystem = 3 << 8;
const kinds = { packet: subsystem, verdict: subsystem + 1, configure: subsystem + 2 } as const;
const headerBytes = 20;
const ackFlag = 4;

const bigEndian = (value: number): Buffer => {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
};

function message(kind: number, flags: number, attributes: readonly (readonly [type: number, value: Buffer])[]): Buffer {
  const parts = attributes.map(([type, value]) => {
    const part = Buffer.alloc(4 + Math.ceil(value.length / 4) * 4);
    part.writeUInt16LE(4 + value.length, 0);
    part.writeUInt16LE(type, 2);
    value.copy(part, 4);
    return part;
  });
  const header = Buffer.alloc(headerBytes);
  header.writeUInt32LE(headerBytes + parts.reduce((sum, { length }) => sum + length, 0), 0);
  header.writeUInt16LE(kind, 4);
  header.writeUInt16LE(1 | flags, 6);
  header.writeUInt16BE(queueNumber, 18);
  return Buffer.concat([header, ...parts]);
}

/** Netlink attribute types. */
const configured = { command: 1, copied: 2, queuedMax: 3, changedFlags: 4, flags: 5 } as const;
const announced = { id: 1, mark: 3 } as const;
const verdict = 2;
const accept = 1;

const bind = message(kinds.configure, ackFlag, [[configured.command, Buffer.from([1, 0, 0, 0])]]);
/** Packets pass when the queue is full, and large ones are not split. */
const failOpenAndGso = bigEndian(1 | 4);
const configure = message(kinds.configure, ackFlag, [
  // Copy no packet contents to user space.
  [configured.copied, Buffer.from([0, 0, 0, 0, 1])],
  [configured.queuedMax, bigEndian(100_000)],
  [configured.changedFlags, failOpenAndGso],
  [configured.flags, failOpenAndGso],
]);

/** More would not fit into the socket. */
const releasedAtOnce = 1000;

/** The message that releases a packet. */
export const release = (id: number): Buffer =>
  message(kinds.verdict, 0, [[verdict, Buffer.concat([bigEndian(accept), bigEndian(id)])]]);

/** Parses the kernel's notifications of queued packets. */
export function packetsIn(bytes: Buffer): readonly { readonly id: number; readonly mark: number }[] {
  const packets: { id: number; mark: number }[] = [];
  for (let start = 0; start + headerBytes <= bytes.length;) {
    const end = start + bytes.readUInt32LE(start);
    if (bytes.readUInt16LE(start + 4) === kinds.packet) {
      const packet = { id: 0, mark: 0 };
      for (let at = start + headerBytes; at + 8 <= end; at += Math.ceil(bytes.readUInt16LE(at) / 4) * 4) {
        const type = bytes.readUInt16LE(at + 2);
        if (type === announced.id) packet.id = bytes.readUInt32BE(at + 4);
        if (type === announced.mark) packet.mark = bytes.readUInt32BE(at + 4);
      }
      packets.push(packet);
    }
    start = end;
  }
  return packets;
}

/** Serves the queues of the network namespaces in which the sockets were opened, until it is killed or its input ends. */
export function delayPackets(sockets: readonly number[]): void {
  // Node.js implements pipes as sockets. The end of any other input does not mean that the parent has exited.
  if (fstatSync(0).isSocket()) process.stdin.resume().on('close', end);
  for (const socket of sockets) {
    sendRequest(socket, bind);
    sendRequest(socket, configure);
  }
  process.on('exit', end);
  sockets.forEach(serve);
  process.stdout.write('ready\n');
}

/** A normal exit would wait for the threads that are blocked reading packets. */
const end = (): void => void process.kill(process.pid, 'SIGKILL');

/** Sends a netlink request, and throws if the kernel responds with an error. */
function sendRequest(socket: number, request: Buffer): void {
  const response = Buffer.alloc(4096);
  writeSync(socket, request);
  readSync(socket, response);
  const error = -response.readInt32LE(16);
  if (error !== 0) throw new Error(`the kernel refused to create the NFQUEUE that delays packets: error ${error}`);
}

function serve(socket: number): void {
  const packets = waiting(Math.random);
  const bytes = Buffer.alloc(0x1_0000);
  let timer: NodeJS.Timeout | undefined;
  const releaseDue = (): void => {
    const ids = packets.due(performance.now());
    for (let i = 0; i < ids.length; i += releasedAtOnce) {
      writeSync(socket, Buffer.concat(ids.slice(i, i + releasedAtOnce).map(release)));
    }
    clearTimeout(timer);
    const next = packets.next();
    if (next < Infinity) timer = setTimeout(releaseDue, Math.max(0, next - performance.now()));
  };
  const listen = (): void => {
    read(socket, bytes, 0, bytes.length, null, (error, length) => {
      if (error !== null) end();
      for (const { id, mark } of packetsIn(bytes.subarray(0, length))) packets.add(id, mark, performance.now());
      releaseDue();
      listen();
    });
  };
  listen();
}

/**
 * A perl script that opens a netfilter netlink socket, which Node.js can't do, and execs the following command with the
 * descriptor as its last argument. The socket gets a large receive buffer for bursts, beyond the normal limit if run as
 * root. If the buffer overflows, packets pass undelayed.
 */
const openSocket = `
$^F = 1000;
my ($netlink, $raw, $netfilter) = (16, 3, 12);
socket(my $socket, $netlink, $raw, $netfilter) or die "no netlink socket: $!\n";
my ($of_socket, $room, $room_for_root, $of_netlink, $no_overrun) = (1, 8, 33, 270, 5);
setsockopt($socket, $of_socket, $_, pack("i", 8 << 20)) for $room, $room_for_root;
setsockopt($socket, $of_netlink, $no_overrun, pack("i", 1));
exec @ARGV, fileno $socket or die "$ARGV[0]: $!\n";`;

/**
 * The command line that runs `program` for some network namespaces. The program must pass its arguments to
 * `delayPackets`. Null stands for the namespace in which the command starts.
 */
export function delayCommand(program: string, namespaces: readonly (string | null)[]): readonly [string, ...string[]] {
  const opened = namespaces.flatMap((path) => [
    ...(path === null ? [] : ['nsenter', `--net=${path}`]),
    'perl',
    '-e',
    openSocket,
  ]);
  // Each socket blocks one thread while it waits for packets.
  return ['env', `UV_THREADPOOL_SIZE=${namespaces.length + 1}`, ...opened, process.execPath, program];
}
