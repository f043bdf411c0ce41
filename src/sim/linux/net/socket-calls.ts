/** The system calls for sockets of all families. */

import { E, ERESTARTSYS, fail, getLong, has, ints, longs, noBytes, O, padded, POLL, resultOf, struct } from '../abi.ts';
import { delivered, readVectors, retrying, scatter, totalLength, writeStream, type Vectors } from '../io.ts';
import type { Blocking, Syscalls, Thread } from '../kernel.ts';
import { checkCreationFlags, type OpenFile } from '../../os/descriptors.ts';
import { addPair } from '../pipes.ts';
import { noteRead } from '../tracing.ts';
import { NetlinkSocket } from './interfaces.ts';
import { checkOption, SO, SOL } from './options.ts';
import { AF, SHUT, SOCK, Socket, type Control, type Message } from './socket.ts';
import { TcpSocket } from './tcp.ts';
import { UdpSocket } from './udp.ts';
import { UnixSocket } from './unix.ts';

// prettier-ignore
const MSG = {
  OOB: 1, PEEK: 2, CTRUNC: 8, TRUNC: 0x20, DONTWAIT: 0x40, WAITALL: 0x100, ERRQUEUE: 0x2000, NOSIGNAL: 0x4000,
  MORE: 0x8000, WAITFORONE: 0x10000, FASTOPEN: 0x20000000, CMSG_CLOEXEC: 0x40000000,
} as const;
const SCM_RIGHTS = 1;
const [passedFilesMax, vectorsMax] = [253, 1024];
/** Programs try them, and use TCP where Linux was built without them. */
const [IPPROTO_SCTP, IPPROTO_MPTCP] = [132, 262];
/** Offsets in `struct msghdr`, and the sizes of `struct mmsghdr` and `struct cmsghdr`. */
const msghdr = { name: 0, nameLength: 8, vectors: 16, count: 24, control: 32, controlLength: 40, flags: 48, bytes: 56 };
const [mmsghdrBytes, cmsghdrBytes] = [64, 16];
const unixTypes: readonly number[] = [SOCK.STREAM, SOCK.DGRAM, SOCK.SEQPACKET];

const socketAt = ({ files }: Thread, fd: number): Socket => files.getAs(fd, Socket, 'ENOTSOCK');

const readAddress = ({ memory }: Thread, at: number, length: number): Buffer =>
  length < 0 || length > 128 ? fail('EINVAL') : memory.read(at, length);

/** Writes as much as there is room for, and the full length. */
function writeAddress({ memory }: Thread, at: number, lengthAt: number, address = noBytes): number {
  if (at === 0) return 0;
  const room = memory.readInt(lengthAt);
  memory.write(at, address.subarray(0, room < 0 ? fail('EINVAL') : room));
  return memory.write(lengthAt, ints(address.length));
}

function newSocket({ kernel }: Thread, family: number, type: number, protocol: number): Socket {
  if (family === AF.UNIX) return new UnixSocket(kernel, unixType(type, protocol));
  if (family === AF.NETLINK)
    return protocol === 0
      ? new NetlinkSocket(kernel)
      : kernel.refuse(`netlink protocol ${protocol}`, 'EPROTONOSUPPORT');
  if (family <= AF.UNSPEC || family > AF.LAST) fail('EAFNOSUPPORT');
  if (family !== AF.INET && family !== AF.INET6) kernel.refuse(`the address family ${family}`, 'EAFNOSUPPORT');
  if (type === SOCK.STREAM && (protocol === 0 || protocol === SOL.TCP)) return new TcpSocket(kernel, family);
  if (type === SOCK.DGRAM && (protocol === 0 || protocol === SOL.UDP)) return new UdpSocket(kernel, family);
  if (type === SOCK.RAW) kernel.refuse('a raw socket', 'EPERM');
  if (type !== SOCK.STREAM && type !== SOCK.DGRAM)
    fail(protocol === IPPROTO_SCTP ? 'EPROTONOSUPPORT' : 'ESOCKTNOSUPPORT');
  if ([SOL.TCP, SOL.UDP, IPPROTO_SCTP, IPPROTO_MPTCP].includes(protocol)) fail('EPROTONOSUPPORT');
  return kernel.refuse(`IP protocol ${protocol}`, 'EPROTONOSUPPORT');
}

function unixType(type: number, protocol: number): number {
  if (protocol !== 0 && protocol !== AF.UNIX) fail('EPROTONOSUPPORT');
  if (type === SOCK.RAW) return SOCK.DGRAM;
  return unixTypes.includes(type) ? type : fail('ESOCKTNOSUPPORT');
}

function accept(thread: Thread, fd: number, at: number, lengthAt: number, flags: number): Blocking {
  const listener = socketAt(thread, fd);
  checkCreationFlags(flags);
  return retrying(thread, listener, POLL.IN, () => {
    thread.files.nextFree();
    const socket = listener.accept();
    if (typeof socket === 'number') return socket;
    // From here on, what the machine's programs do depends on their clients.
    if (thread.kernel.sharedStart === null) thread.kernel.finishStarts();
    const accepted = thread.files.add(socket, flags);
    writeAddress(
      thread,
      at,
      lengthAt,
      (socket instanceof TcpSocket ? socket.remoteAddress() : socket.peerAddress()) ?? noBytes,
    );
    return accepted;
  });
}

function refuseUrgentData({ kernel }: Thread, flags: number): void {
  if (has(flags, MSG.OOB)) kernel.refuse('MSG_OOB', 'EOPNOTSUPP');
}

function send(thread: Thread, fd: number, vectors: Vectors, flags: number, extras: Omit<Message, 'bytes'>): Blocking {
  const socket = socketAt(thread, fd);
  refuseUrgentData(thread, flags);
  // As with `net.ipv4.tcp_fastopen` off.
  if (has(flags, MSG.FASTOPEN) && socket instanceof TcpSocket) fail('EOPNOTSUPP');
  if (has(flags, MSG.MORE) && socket instanceof UdpSocket) thread.kernel.refuse('MSG_MORE for UDP', 'EOPNOTSUPP');
  let { files = [] } = extras;
  const write = (bytes: Buffer): number => {
    const count = socket.send({ ...extras, bytes, files }, thread);
    // Descriptors travel with the first piece.
    if (count >= 0) files = [];
    return count;
  };
  return writeStream(thread, socket, vectors, {
    write,
    mayBlock: !has(flags, MSG.DONTWAIT),
    raisesSigpipe: !has(flags, MSG.NOSIGNAL),
  });
}

function parseControls(bytes: Buffer): readonly Control[] {
  const found: Control[] = [];
  for (let at = 0; at + cmsghdrBytes <= bytes.length; at += 8 * Math.ceil(getLong(bytes, at) / 8)) {
    const end = at + getLong(bytes, at);
    if (end < at + cmsghdrBytes || end > bytes.length) fail('EINVAL');
    const data = bytes.subarray(at + cmsghdrBytes, end);
    found.push({ level: bytes.readInt32LE(at + 8), type: bytes.readInt32LE(at + 12), data });
  }
  return found;
}

function filesIn({ files }: Thread, controls: readonly Control[]): readonly OpenFile[] {
  const fds = controls
    .filter(({ level, type }) => level === SOL.SOCKET && type === SCM_RIGHTS)
    .flatMap(({ data }) => Array.from({ length: data.length >> 2 }, (_, i) => data.readInt32LE(4 * i)));
  return fds.length > passedFilesMax ? fail('EINVAL') : fds.map((fd) => files.get(fd));
}

function vectorsIn(thread: Thread, header: Buffer): Vectors {
  const count = getLong(header, msghdr.count);
  return count < 0 || count > vectorsMax
    ? fail('EMSGSIZE')
    : readVectors(thread, getLong(header, msghdr.vectors), count);
}

/** The ancillary data that fits into `room` bytes. It takes over the message's descriptors. */
function packControls({ files: table }: Thread, { controls = [], files = [] }: Message, room: number, flags: number) {
  let [packed, isCut] = [noBytes, false];
  const put = ({ level, type, data }: Control): void => {
    const left = room - packed.length;
    const length = Math.min(left, cmsghdrBytes + data.length);
    isCut ||= length < cmsghdrBytes + data.length;
    if (length < cmsghdrBytes) return;
    const size = Math.min(left, 8 * Math.ceil(length / 8));
    packed = struct(packed, padded(size, longs(length), ints(level, type), data));
  };
  controls.forEach(put);
  const fds: number[] = [];
  try {
    for (const file of files.slice(0, Math.max(0, Math.floor((room - packed.length - cmsghdrBytes) / 4))))
      fds.push(table.add(file, has(flags, MSG.CMSG_CLOEXEC) ? O.CLOEXEC : 0));
  } catch (thrown) {
    // With EMFILE, the program gets those that have a descriptor.
    resultOf(thrown);
  }
  for (const file of files) file.release();
  if (fds.length > 0) put({ level: SOL.SOCKET, type: SCM_RIGHTS, data: ints(...fds) });
  return { packed, isCut: fds.length < files.length || isCut };
}

function sendmsg(thread: Thread, fd: number, at: number, flags: number): Blocking {
  const header = thread.memory.read(at, msghdr.bytes);
  const field = (name: keyof typeof msghdr): number => getLong(header, msghdr[name]);
  const nameLength = header.readInt32LE(msghdr.nameLength);
  const address = field('name') === 0 || nameLength === 0 ? undefined : readAddress(thread, field('name'), nameLength);
  const controls = parseControls(thread.memory.read(field('control'), field('controlLength')));
  const files = filesIn(thread, controls);
  return send(thread, fd, vectorsIn(thread, header), flags, { address, files, controls });
}

/** `onMessage` gets what was read, and takes over its descriptors. */
function* receive(
  thread: Thread,
  fd: number,
  vectors: Vectors,
  flags: number,
  onMessage: (message: Message) => void,
): Blocking {
  const socket = socketAt(thread, fd);
  refuseUrgentData(thread, flags);
  if (has(flags, MSG.ERRQUEUE)) return E.EAGAIN;
  const [length, peeks] = [totalLength(vectors), has(flags, MSG.PEEK)];
  const waitsForAll = has(flags, MSG.WAITALL) && socket.type === SOCK.STREAM && !peeks;
  const discards = has(flags, MSG.TRUNC) && socket instanceof TcpSocket;
  const peeksAtAll =
    has(flags, MSG.WAITALL) &&
    peeks &&
    socket instanceof TcpSocket &&
    !has(flags, MSG.DONTWAIT) &&
    !has(socket.flags, O.NONBLOCK);
  let done = 0;
  const attempt = (): number => {
    const message = socket.receive(length - done, peeks);
    if (typeof message === 'number') return message;
    if (peeksAtAll && message.bytes.length < length && !has(socket.poll(), POLL.RDHUP)) return E.EAGAIN;
    const count = discards ? 0 : scatter(thread, vectors, message.bytes, done);
    noteRead(thread, socket);
    onMessage(message);
    return has(flags, MSG.TRUNC) ? message.bytes.length : count;
  };
  for (;;) {
    const count = yield* retrying(thread, socket, POLL.IN, attempt, !has(flags, MSG.DONTWAIT));
    if (count < 0) return done > 0 ? done : count;
    done += count;
    if (!waitsForAll || count === 0 || done >= length) return done;
  }
}

function recvmsg(thread: Thread, fd: number, at: number, flags: number): Blocking {
  const { memory } = thread;
  const header = memory.read(at, msghdr.bytes);
  const field = (name: keyof typeof msghdr): number => getLong(header, msghdr[name]);
  const vectors = vectorsIn(thread, header);
  return receive(thread, fd, vectors, flags, (message) => {
    const { bytes, address } = message;
    const { packed, isCut } = packControls(thread, message, field('control') === 0 ? 0 : field('controlLength'), flags);
    const cuts = (bytes.length > totalLength(vectors) ? MSG.TRUNC : 0) | (isCut ? MSG.CTRUNC : 0);
    memory.write(field('control'), packed);
    memory.write(at + msghdr.controlLength, struct(longs(packed.length), ints(cuts | (flags & MSG.CMSG_CLOEXEC))));
    writeAddress(thread, field('name'), at + msghdr.nameLength, address);
  });
}

/** `sendmmsg` and `recvmmsg`. An error after the first message ends the call with the count so far. */
function* eachMessage(
  { memory }: Thread,
  at: number,
  count: number,
  call: (at: number, i: number) => Blocking,
): Blocking {
  for (let i = 0; i < count; i++) {
    let result: number;
    try {
      result = yield* call(at + i * mmsghdrBytes, i);
    } catch (thrown) {
      result = resultOf(thrown);
    }
    if (result < 0) return i > 0 ? i : result;
    memory.write(at + i * mmsghdrBytes + msghdr.bytes, ints(result));
  }
  return count;
}

export const socketCalls: Syscalls = {
  socket(thread, family, type, protocol) {
    const flags = checkCreationFlags(type & ~0xf);
    return thread.files.add(newSocket(thread, family, type & 0xf, protocol), flags);
  },
  socketpair(thread, family, type, protocol, at) {
    const flags = checkCreationFlags(type & ~0xf);
    if (family !== AF.UNIX) return E.EOPNOTSUPP;
    return addPair(thread, UnixSocket.pair(thread, unixType(type & 0xf, protocol)), at, flags);
  },
  bind: (thread, fd, at, length) => socketAt(thread, fd).bind(readAddress(thread, at, length), thread),
  listen: (thread, fd, backlog) => socketAt(thread, fd).listen(backlog, thread),
  accept: (thread, fd, at, lengthAt) => accept(thread, fd, at, lengthAt, 0),
  accept4: accept,
  *connect(thread, fd, at, length) {
    const [socket, address] = [socketAt(thread, fd), readAddress(thread, at, length)];
    const result = yield* retrying(thread, socket, POLL.OUT, () => socket.connect(address, thread));
    yield* delivered(thread, socket, 0);
    if ((result !== E.EINPROGRESS && result !== E.EALREADY) || has(socket.flags, O.NONBLOCK)) return result;
    const deadlineNs = thread.kernel.nowNs + socket.timeoutNs(POLL.OUT);
    const wakeup = yield { isReady: () => has(socket.poll(), POLL.OUT), deadlineNs };
    if (wakeup === 'signal') return deadlineNs === Infinity ? ERESTARTSYS : E.EINTR;
    return wakeup === 'ready' ? socket.connect(address, thread) : result;
  },
  shutdown(thread, fd, how) {
    const socket = socketAt(thread, fd);
    return how < SHUT.RD || how > SHUT.RDWR ? E.EINVAL : delivered(thread, socket, socket.shutdown(how));
  },
  getsockname: (thread, fd, at, lengthAt) => writeAddress(thread, at, lengthAt, socketAt(thread, fd).ownAddress()),
  getpeername: (thread, fd, at, lengthAt) =>
    writeAddress(thread, at, lengthAt, socketAt(thread, fd).peerAddress() ?? fail('ENOTCONN')),
  setsockopt(thread, fd, level, name, at, length) {
    const socket = socketAt(thread, fd);
    return length < 0 ? E.EINVAL : socket.setOption(level, name, thread.memory.read(at, length));
  },
  getsockopt(thread, fd, level, name, at, lengthAt) {
    const [socket, { memory }] = [socketAt(thread, fd), thread];
    checkOption(socket, level, name);
    if (memory.readInt(lengthAt) < 0) return E.EINVAL;
    const whole = level === SOL.SOCKET && name === SO.ERROR ? ints(-socket.takeError()) : socket.option(level, name);
    const value = whole.subarray(0, memory.readInt(lengthAt));
    memory.write(at, value);
    return memory.write(lengthAt, ints(value.length));
  },
  sendto: (thread, fd, at, length, flags, toAt, toLength) =>
    send(thread, fd, [[at, length]], flags, {
      address: toAt === 0 || toLength === 0 ? undefined : readAddress(thread, toAt, toLength),
    }),
  sendmsg,
  sendmmsg: (thread, fd, at, count, flags) => eachMessage(thread, at, count, (one) => sendmsg(thread, fd, one, flags)),
  recvfrom: (thread, fd, at, length, flags, fromAt, fromLengthAt) =>
    receive(thread, fd, [[at, length]], flags, ({ address, files = [] }) => {
      for (const file of files) file.release();
      writeAddress(thread, fromAt, fromLengthAt, address);
    }),
  recvmsg,
  recvmmsg: (thread, fd, at, count, flags) =>
    eachMessage(thread, at, count, (one, i) =>
      recvmsg(thread, fd, one, i > 0 && has(flags, MSG.WAITFORONE) ? flags | MSG.DONTWAIT : flags),
    ),
};
