/**
 * One HTTP/2 connection: the handle below Node's `Http2Session`. It does the job of nghttp2, and sends real frames.
 * nghttp2 itself can't be used, because the real event loop drives its writes.
 */

import { bytesIn } from '../../../os/bytes.ts';
import { caller, contextNow } from '../../../os/process.ts';
import { lastWriteWaits, type Request, type StreamHandle } from '../stream-handle.ts';
import * as wire from './frames.ts';
import { errors, failures, flags, settingIds, types, uint32s, type Frame, type Settings } from './frames.ts';
import { decoder, encode, type Field } from './hpack.ts';
import { fieldsIn, options, Stream, type Carrier, type Packed } from './stream.ts';

/** Node's callbacks for session events, in the order in which Node registers them. */
export const callbackNames = [
  ...(['failed', 'priority', 'settings', 'ping', 'headers', 'frameError'] as const),
  ...(['goaway', 'altsvc', 'origin', 'trailers', 'closed'] as const),
];
export type Callbacks = Readonly<
  Record<(typeof callbackNames)[number], (this: object, ...given: unknown[]) => unknown>
>;

/** nghttp2's categories of header blocks. */
const blocks = { request: 0, response: 1, pushed: 2, more: 3 } as const;
const none = Buffer.alloc(0);
const firstWindow = 65_535;

type Acknowledged = (isAcknowledged: boolean, ms: number, payload?: Buffer) => void;
interface Waiting {
  readonly done: Acknowledged;
  readonly sinceUs: number;
}

const valueOf = (fields: readonly Field[], name: string): string | undefined =>
  fields.find((one) => one.name === name)?.value;

export class Session {
  readonly #process = caller();
  readonly #context = contextNow('HTTP2SESSION');
  readonly #callbacks: Callbacks;
  readonly #isServer: boolean;
  readonly #options = wire.requestedOptions();
  /** The ids of the peer's custom settings that the program wants to read. */
  readonly #custom = wire.wantedSettings();
  readonly #decode = decoder();
  readonly #streams = new Map<number, Stream>();
  readonly #own = new Map(wire.firstSettings);
  readonly #other = new Map([...wire.firstSettings, [settingIds.streams, this.#options.peerStreams]]);
  readonly #settings: (Waiting & { readonly settings: Settings })[] = [];
  readonly #pings: Waiting[] = [];
  #socket: StreamHandle | null = null;
  #arrived: Buffer = none;
  #awaits: 'preface' | 'settings' | null;
  /** A header block whose CONTINUATION frames have not all arrived. */
  #begun: Frame | null = null;
  #out: { readonly frames: readonly Frame[]; readonly sent?: (() => void) | undefined }[] = [];
  /** Requests that wait because of the peer's limit on concurrent streams. */
  readonly #held = new Map<Stream, () => void>();
  #hasPreface: boolean;
  #nextId: number;
  #lastId = 0;
  /** Flow control: the send window, the receive window, and the bytes received since the last WINDOW_UPDATE. */
  #window = firstWindow;
  #ownWindow = firstWindow;
  #taken = 0;
  #isScheduled = false;
  /** A flush is in progress, or waits for room in the socket. */
  #isBusy = false;
  #isGraceful = false;
  #goesAway: 'sent' | 'received' | null = null;
  #isDestroyed = false;
  #chunks = 0;

  // What Node reads and sets.
  readonly fields = new Uint8Array(12);
  chunksSentSinceLastWrite = 0;
  ondone: (() => void) | null = null;
  ongracefulclosecomplete: () => void = () => undefined;

  constructor(type: number, callbacks: Callbacks) {
    this.#callbacks = callbacks;
    this.#isServer = type === 0;
    this.#hasPreface = !this.#isServer;
    this.#awaits = this.#isServer ? 'preface' : 'settings';
    this.#nextId = this.#isServer ? 2 : 1;
  }
  consume(socket: StreamHandle): void {
    this.#socket = socket;
    socket.consume((chunk) => this.receive(chunk));
    socket.readStart();
  }
  #setting(side: Settings, name: keyof typeof settingIds): number {
    return side.get(settingIds[name]) ?? 0;
  }
  #isOwn(id: number): boolean {
    return id % 2 === (this.#isServer ? 0 : 1);
  }
  #count(isOwn: boolean): number {
    return [...this.#streams.keys()].filter((id) => this.#isOwn(id) === isOwn).length;
  }

  // The session's interface for its streams.

  readonly #carrier: Carrier = {
    send: (frame, sent) => this.#send([frame], sent),
    sendHeaders: (stream, fields, isEnd) => this.#sendHeaders(stream, fields, isEnd),
    promise: (parent, fields, requested) => {
      const stream = this.#open(requested);
      if (typeof stream === 'number') return stream;
      stream.hasReceivedEnd = true;
      this.#send(this.#split(types.promise, 0, parent.id(), Buffer.concat([uint32s(stream.id()), encode(fields)])));
      return stream;
    },
    flush: () => this.#flush(),
    soon: () => this.#soon(),
    closed: (stream, code) => this.#closed(stream, code),
    wantsTrailers: (stream) => void this.#callbacks.trailers.call(stream),
    ownWindow: () => this.#setting(this.#own, 'window'),
  };
  #add(id: number, requested = 0): Stream {
    const stream = new Stream(this.#carrier, id, this.#setting(this.#other, 'window'), requested);
    stream.headerBytesMax = this.#setting(this.#own, 'headers');
    this.#streams.set(id, stream);
    return stream;
  }
  #open(requested: number): Stream | number {
    return this.#nextId >= 2 ** 31 ? failures.noId : this.#add((this.#nextId += 2) - 2, requested);
  }
  request(headers: Packed, requested: number): Stream | number {
    const stream = this.#open(requested);
    if (typeof stream === 'number') return stream;
    const fields = fieldsIn(headers);
    stream.isHead = valueOf(fields, ':method') === 'HEAD';
    this.#held.set(stream, () => this.#sendHeaders(stream, fields, (requested & options.isEmpty) !== 0));
    this.#release();
    return stream;
  }
  #release(): void {
    for (const [stream, begin] of this.#held) {
      if (this.#count(true) - this.#held.size >= this.#setting(this.#other, 'streams')) return;
      this.#held.delete(stream);
      begin();
    }
  }
  #sendHeaders(stream: Stream, fields: readonly Field[], isEnd: boolean): void {
    const block = encode(fields);
    if (block.length > this.#options.blockMax) {
      this.#send([], () => {
        this.#callbacks.frameError.call(this, stream.id(), types.headers, 6);
        if (!this.#isServer) this.#closed(stream, errors.refused);
      });
      return;
    }
    const isInterim = valueOf(fields, ':status')?.startsWith('1') === true;
    this.#send(this.#split(types.headers, isEnd ? flags.end : 0, stream.id(), block), () => {
      if (isEnd) stream.ended();
      else if (!isInterim && !stream.isDestroyed) stream.isSending = true;
    });
  }
  #split(type: number, bits: number, id: number, block: Buffer): readonly Frame[] {
    const most = this.#setting(this.#other, 'frame');
    if (block.length <= most) return [{ type, flags: bits | flags.endHeaders, id, body: block }];
    return [
      { type, flags: bits, id, body: block.subarray(0, most) },
      ...this.#split(types.continuation, 0, id, block.subarray(most)),
    ];
  }
  #sendFrame(type: number, body: Buffer, bits = 0, id = 0): void {
    this.#send([{ type, flags: bits, id, body }]);
  }
  settings(done: Acknowledged): boolean {
    if (this.#settings.length >= this.#options.settingsMax) {
      done(false, 0);
      return false;
    }
    const settings = wire.requestedSettings();
    this.#settings.push({ done, settings, sinceUs: this.#process.host.monotonicUs() });
    for (const [id, value] of settings) if (!wire.firstSettings.has(id)) this.#own.set(id, value);
    this.#sendFrame(types.settings, wire.packSettings(settings));
    return true;
  }
  ping(payload: NodeJS.ArrayBufferView | undefined, done: Acknowledged): boolean {
    if (this.#pings.length >= this.#options.pingsMax) {
      done(false, 0);
      return false;
    }
    const sinceUs = this.#process.host.monotonicUs();
    this.#pings.push({ done, sinceUs });
    this.#sendFrame(types.ping, payload === undefined ? uint32s(0, sinceUs) : Buffer.from(bytesIn(payload)));
    return true;
  }
  goaway(code: number, lastId: number, data: ArrayBufferView = none): void {
    const body = Buffer.concat([uint32s(lastId > 0 ? lastId : this.#lastId, code), bytesIn(data)]);
    this.#send([{ type: types.goaway, flags: 0, id: 0, body }], () => {
      this.#goesAway = 'sent';
      this.#refuseAfter(wire.idAt(body, 0), false);
    });
  }
  #refuseAfter(lastId: number, isOwn: boolean): void {
    for (const [id, stream] of this.#streams)
      if (id > lastId && this.#isOwn(id) === isOwn) this.#closed(stream, errors.refused);
  }
  altsvc(id: number, origin: string, value: string): void {
    this.#sendFrame(types.altsvc, Buffer.concat([wire.counted(origin), Buffer.from(value, 'latin1')]), 0, id);
  }
  origin(origins: string): void {
    this.#sendFrame(types.origin, Buffer.concat(origins.split('\0').slice(0, -1).map(wire.counted)));
  }
  setNextStreamID(id: number): boolean {
    const isRight = id >= this.#nextId && this.#isOwn(id);
    if (isRight) this.#nextId = id;
    return isRight;
  }
  setLocalWindowSize(size: number): number {
    if (size > this.#ownWindow) this.#sendFrame(types.window, uint32s(size - this.#ownWindow));
    else this.#taken -= this.#ownWindow - size;
    this.#ownWindow = size;
    return 0;
  }
  localSettings(): void {
    wire.showSettings(this.#own);
  }
  remoteSettings(): void {
    wire.showSettings(this.#other);
  }
  refreshState(): void {
    const own = [this.#ownWindow, Math.max(0, this.#taken), this.#nextId, this.#ownWindow - this.#taken];
    wire.sessionState.set([...own, this.#lastId, this.#window, this.#out.length, 0, 0]);
  }
  updateChunksSent(): number {
    return (this.chunksSentSinceLastWrite = this.#chunks);
  }
  setGracefulClose(): void {
    this.#isGraceful = true;
  }
  #wantsToRead(): boolean {
    return this.#streams.size > 0 || this.#goesAway === null;
  }
  #wantsToWrite(): boolean {
    return this.#out.length > 0 || [...this.#streams.values()].some((one) => one.hasData(this.#window));
  }
  hasPendingData(): boolean {
    return this.#wantsToRead() !== this.#wantsToWrite();
  }
  /** Of the queued frames, only those of stream 0 are still sent. */
  destroy(code: number, isSocketClosed: boolean): void {
    if (this.#isDestroyed) return;
    this.#isDestroyed = true;
    this.goaway(code, 0);
    const last = this.#out.splice(0).flatMap(({ frames }) => frames.filter(({ id }) => id === 0));
    if (!isSocketClosed) this.#write({}, last);
    for (const { done } of this.#pings.splice(0)) setImmediate(done, false, 0);
    this.ondone?.();
  }

  // Queues frames for sending. `sent` is called when they leave the queue.

  #send(frames: readonly Frame[], sent?: () => void): void {
    // As in nghttp2, SETTINGS frames go before all other queued frames.
    const isSettings = (some: readonly Frame[]): boolean => some[0]?.type === types.settings;
    const place = isSettings(frames) ? this.#out.findLastIndex((one) => isSettings(one.frames)) + 1 : this.#out.length;
    this.#out.splice(place, 0, { frames, sent });
    this.#soon();
  }
  #soon(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    const flush = (): void => {
      this.#isScheduled = false;
      this.#flush();
    };
    this.#process.atEnd(flush, this.#context);
  }
  #write(request: Request, frames: readonly Frame[]): number {
    const bytes = Buffer.concat([this.#hasPreface ? wire.preface : none, ...frames.map(wire.bytesOf)]);
    this.#hasPreface = false;
    return this.#socket?.write(request, bytes) ?? 0;
  }
  #flush(): void {
    if (this.#isBusy || this.#isDestroyed) return;
    this.#isBusy = true;
    const done: Request[] = [];
    const frames = this.#gather(done);
    const over = (): void => {
      this.#isBusy = false;
      for (const request of done) request.oncomplete?.(0);
      if (this.#isDestroyed) return;
      if (this.#wantsToWrite()) this.#soon();
      else if (this.#isGraceful && !this.#wantsToRead()) this.ongracefulclosecomplete();
    };
    this.#chunks++;
    const waits = frames.length > 0 && this.#write({ oncomplete: over }, frames) === 0 && lastWriteWaits();
    if (!waits) over();
  }
  /**
   * Collects the frames to send, round-robin over the streams. Writes complete as soon as the socket has their frames.
   */
  #gather(done: Request[]): readonly Frame[] {
    const frames: Frame[] = [];
    while (this.#wantsToWrite() && !this.#isDestroyed) {
      for (const { frames: more, sent } of this.#out.splice(0)) {
        if (more.some(({ id }) => id !== 0 && !this.#streams.has(id) && more[0]?.type !== types.reset)) continue;
        frames.push(...more);
        sent?.();
      }
      for (const stream of this.#streams.values()) {
        const room = Math.min(this.#window, this.#setting(this.#other, 'frame'));
        const frame = stream.hasData(room) ? stream.nextData(room, done) : null;
        if (frame === null) continue;
        frames.push(frame);
        this.#window -= frame.body.length;
        if (frame.flags === flags.end) stream.ended();
      }
    }
    return frames;
  }
  #closed(stream: Stream, code: number): void {
    if (!this.#streams.delete(stream.id())) return;
    stream.isClosed = true;
    this.#held.delete(stream);
    this.#release();
    if (!stream.isDestroyed && stream.inContext(() => this.#callbacks.closed.call(stream, code)) === false)
      stream.destroy();
    this.#soon();
  }

  // Handles bytes from the socket.

  receive(chunk: Buffer): void {
    this.#arrived = this.#arrived.length === 0 ? chunk : Buffer.concat([this.#arrived, chunk]);
    if (this.#awaits === 'preface') {
      const begin = this.#arrived.subarray(0, wire.preface.length);
      if (!begin.equals(wire.preface.subarray(0, begin.length))) this.#fail(failures.magic);
      if (begin.length < wire.preface.length) return;
      this.#arrived = this.#arrived.subarray(begin.length);
      this.#awaits = 'settings';
    }
    if (this.#awaits === 'settings' && (this.#arrived[3] ?? types.settings) !== types.settings)
      this.#fail(failures.protocol);
    this.#readOn();
  }
  /** Handles one frame at a time: as in Node, the `nextTick` callbacks that it causes run before the next frame. */
  #readOn(): void {
    const frame = this.#isDestroyed ? null : wire.frameIn(this.#arrived);
    if (frame === null) return;
    this.#arrived = this.#arrived.subarray(wire.headerBytes + frame.body.length);
    if (this.#arrived.length > 0) this.#process.atEnd(() => this.#readOn(), this.#context);
    try {
      this.#handleFrame(frame);
    } catch (thrown) {
      if (!(thrown instanceof WrongFrame)) throw thrown;
      this.#fail(failures.protocol);
    }
  }
  #fail(failure: number): void {
    if (this.#isDestroyed) return;
    if (failure === failures.protocol) this.goaway(errors.protocol, 0);
    this.#callbacks.failed.call(this, failure);
  }
  #handleFrame(frame: Frame): void {
    const { type, id, body } = frame;
    const stream = this.#streams.get(id);
    const isSet = (flag: number): boolean => (frame.flags & flag) !== 0;
    check(body.length >= (leastBytes[type] ?? 0) && (this.#begun !== null) === (type === types.continuation));
    const content = (): Buffer => read(() => wire.contentOf(frame));
    switch (type) {
      case types.data:
        check(id !== 0);
        if ((this.#taken += body.length) >= this.#ownWindow / 2 && this.#taken > 0) {
          this.#sendFrame(types.window, uint32s(this.#taken));
          this.#taken = 0;
        }
        stream?.inContext(() => stream.receive(content(), body.length, isSet(flags.end)));
        return;
      case types.headers:
      case types.promise:
      case types.continuation: {
        const begun = this.#begun;
        const merged = { ...(begun ?? frame), body: Buffer.concat([begun?.body ?? none, content()]) };
        this.#begun = isSet(flags.endHeaders) ? null : merged;
        if (this.#begun === null) this.#handleHeaders(merged);
        return;
      }
      case types.reset:
        if (stream !== undefined) this.#closed(stream, body.readUInt32BE(0));
        return;
      case types.settings:
        if (isSet(flags.ack)) this.#acknowledged();
        else this.#handleSettings(read(() => wire.settingsIn(body)));
        return;
      case types.ping:
        if (isSet(flags.ack)) this.#answer(this.#pings.shift(), Buffer.from(body));
        else {
          this.#sendFrame(types.ping, body, flags.ack);
          this.#callbacks.ping.call(this, Buffer.from(body));
        }
        return;
      case types.goaway:
        this.#goesAway ??= 'received';
        this.#callbacks.goaway.call(
          this,
          body.readUInt32BE(4),
          wire.idAt(body, 0),
          body.length > 8 ? body.subarray(8) : undefined,
        );
        this.#refuseAfter(wire.idAt(body, 0), true);
        return;
      case types.window:
        if (id === 0) this.#window += wire.idAt(body, 0);
        else if (stream !== undefined) stream.window += wire.idAt(body, 0);
        this.#soon();
        return;
      case types.altsvc: {
        const end = 2 + body.readUInt16BE(0);
        this.#callbacks.altsvc.call(this, id, body.toString('latin1', 2, end), body.toString('latin1', end));
        return;
      }
      case types.origin:
        this.#callbacks.origin.call(
          this,
          read(() => textsIn(body)),
        );
    }
  }
  #answer(waiting: Waiting | undefined, payload?: Buffer): void {
    check(waiting !== undefined);
    waiting.done(true, (this.#process.host.monotonicUs() - waiting.sinceUs) / 1000, payload);
  }
  #acknowledged(): void {
    const waiting = this.#settings.shift();
    for (const [id, value] of waiting?.settings ?? []) this.#own.set(id, value);
    this.#answer(waiting);
  }
  #handleSettings(settings: Settings): void {
    check((settings.get(settingIds.connect) ?? 1) >= this.#setting(this.#other, 'connect'));
    check((settings.get(settingIds.frame) ?? Infinity) >= 16_384);
    if (this.#awaits !== null) this.#other.set(settingIds.streams, this.#setting(wire.firstSettings, 'streams'));
    this.#awaits = null;
    const before = this.#setting(this.#other, 'window');
    for (const [id, value] of settings)
      if (wire.firstSettings.has(id) || this.#custom.includes(id)) this.#other.set(id, value);
    for (const stream of this.#streams.values()) stream.window += this.#setting(this.#other, 'window') - before;
    this.#sendFrame(types.settings, none, flags.ack);
    this.#release();
    this.#callbacks.settings.call(this);
  }
  #handleHeaders({ type, flags: bits, id: first, body }: Frame): void {
    const isPromise = type === types.promise;
    const id = isPromise ? wire.idAt(body, 0) : first;
    const all = read(() => this.#decode(body.subarray(isPromise ? 4 : 0)));
    const isNew = !this.#isOwn(id) && id > this.#lastId;
    if (isNew && this.#goesAway === 'sent') return;
    const stream = isNew ? this.#add((this.#lastId = id)) : this.#streams.get(id);
    if (stream === undefined) return;
    const failure = this.#whyNot(stream, all, isNew);
    if (failure !== null) {
      stream.reset(failure);
      return;
    }
    // Node drops fields that RFC 9113 forbids.
    const wrong = this.#options.keepsSpaces ? /[\0\r\n]/ : /[\0\r\n]|^[ \t]|[ \t]$/;
    const fields = all.filter(({ value }) => !wrong.test(value));
    const [length, status = ''] = [valueOf(fields, 'content-length'), valueOf(fields, ':status')];
    if (length !== undefined && !isPromise && !stream.isHead && status !== '304') stream.expected = Number(length);
    if (isPromise) [stream.hasEnded, stream.isHead] = [true, valueOf(fields, ':method') === 'HEAD'];
    const isPushed = !this.#isServer && !this.#isOwn(id) && stream.blocks === 1;
    const block = isNew
      ? blocks.request
      : isPushed
        ? blocks.pushed
        : stream.blocks === 0
          ? blocks.response
          : blocks.more;
    stream.blocks++;
    const flat = fields.flatMap(({ name, value }) => [name, value]);
    const sensitive = fields.filter(({ isSensitive }) => isSensitive).map(({ name }) => name);
    if (!stream.isDestroyed)
      this.#callbacks.headers.call(this, stream, id, block, bits | flags.endHeaders, flat, sensitive);
    if (!isPromise && (bits & flags.end) !== 0) stream.receivedEnd();
  }
  /** The error code with which these headers reset their stream; null if they are valid. */
  #whyNot(stream: Stream, fields: readonly Field[], isNew: boolean): number | null {
    const streamsMax = this.#settings.at(-1)?.settings.get(settingIds.streams) ?? this.#setting(this.#own, 'streams');
    if (isNew && this.#count(false) > streamsMax) return errors.refused;
    const size = fields.reduce((sum, { name, value }) => sum + name.length + value.length + 32, 0);
    const pairsMax = Math.max(this.#options.pairsMax, this.#isServer ? 4 : 1);
    if (fields.length > pairsMax || size > stream.headerBytesMax) return errors.calm;
    const needed = valueOf(fields, ':method') === 'CONNECT' ? [':authority'] : [':method', ':scheme', ':path'];
    return isNew && !needed.every((name) => valueOf(fields, name)) ? errors.protocol : null;
  }
}

const leastBytes: Readonly<Record<number, number>> = {
  [types.reset]: 4,
  [types.promise]: 4,
  [types.ping]: 8,
  [types.goaway]: 8,
  [types.window]: 4,
  [types.altsvc]: 2,
};

/** The peer has violated the protocol. */
class WrongFrame extends Error {}
function check(isRight: boolean): asserts isRight {
  if (!isRight) throw new WrongFrame();
}
function read<Value>(action: () => Value): Value {
  try {
    return action();
  } catch (thrown) {
    throw thrown instanceof RangeError ? new WrongFrame() : thrown;
  }
}

function textsIn(body: Buffer): readonly string[] {
  const end = body.length === 0 ? 0 : 2 + body.readUInt16BE(0);
  return end === 0 ? [] : [body.toString('latin1', 2, end), ...textsIn(body.subarray(end))];
}
