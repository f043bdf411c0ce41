/**
 * The handle below Node's own `TLSSocket`. The handshake takes as many steps as in TLS 1.3, and negotiates a server
 * name, a protocol and certificates. Nothing is encrypted: OpenSSL's output is not deterministic, and reports can show
 * the plain traffic.
 */

import { X509Certificate } from 'node:crypto';
import type { Socket } from 'node:net';
import { caller } from '../../../os/process.ts';
import { errnoOf, nodeError } from '../../../os/system-error.ts';
import { eof, lastWriteWaits, ownerSymbol, StreamHandle, wrote, type Request } from '../stream-handle.ts';
import { TcpHandle } from '../tcp-handle.ts';
import { certified, chainOf, described, verify, type Context, type Verified } from './certificates.ts';

/** The messages of a handshake. Certificates are in base 64. */
type Message =
  | { readonly is: 'hello'; readonly name: string | false; readonly protocols: string; readonly versions: Versions }
  | {
      readonly is: 'answer';
      readonly chain: Sent;
      readonly protocol: string | false;
      readonly version: number;
      readonly asks: Asks;
    }
  | { readonly is: 'finished'; readonly chain: Sent }
  | { readonly is: 'alert'; readonly reason: string };
type Sent = readonly string[];
type Versions = readonly [least: number, most: number];
/** Whether a server requests or requires a client certificate. */
type Asks = 'nothing' | 'if there is one' | 'must have';

/** The start of a TLS handshake record. A three-byte length follows. */
const mark = Buffer.from([22, 3, 3]);
const headerBytes = 6;
const tls13 = 0x304;

const sslError = (reason: string): Error =>
  Object.assign(nodeError(`ERR_SSL_${reason.toUpperCase().replaceAll(' ', '_')}`, `SSL routines::${reason}`), {
    library: 'SSL routines',
    reason,
  });

/** Parses an ALPN list of length-prefixed names. */
function namesIn(list: Buffer): readonly string[] {
  const [length] = list;
  return length === undefined ? [] : [list.toString('latin1', 1, 1 + length), ...namesIn(list.subarray(1 + length))];
}

type Lower = StreamHandle & { close(closed?: () => void): void };

export class TlsHandle extends StreamHandle {
  readonly #process = caller();
  readonly #lower: Lower;
  readonly #isServer: boolean;
  #context: Context;
  /** `turned away`: the client lacks a certificate that the server requires, and will receive an alert. */
  #state: 'shaking' | 'secure' | 'turned away' | 'failed' = 'shaking';
  /** An incomplete handshake message, or data that the socket is not reading yet. */
  #arrived: Buffer = Buffer.alloc(0);
  /** The EOF or errno that follows that data. */
  #end = 0;
  /** Writes and the shutdown wait for the handshake. */
  #waiting: ((failure: number) => void)[] = [];
  #name: string | false = false;
  #offered: Buffer = Buffer.alloc(0);
  #protocol: string | false = false;
  #version = tls13;
  #asks: Asks = 'nothing';
  #hello: Extract<Message, { is: 'hello' }> | null = null;
  #peer: Verified = { path: [], error: null };
  #isChoosing = false;

  // What Node's `tls` sets.
  _parentWrap: (Socket & { readonly _handle: unknown }) | null = null;
  _parent: unknown = null;
  sni_context: Context | undefined;
  oncertcb: (info: object) => void = () => undefined;
  ALPNCallback: ((offered: Buffer) => number | undefined) | undefined;
  onhandshakedone: () => void = () => undefined;
  onerror: (thrown: Error) => void = () => undefined;

  constructor(lower: Lower, context: Context, isServer: boolean) {
    super();
    this.#lower = lower;
    this.#context = context;
    this.#isServer = isServer;
    const ended = (errno: number): boolean => {
      this.#end = errno;
      this.#hand();
      return false;
    };
    lower.consume((chunk) => this.receive(chunk), ended);
    if (isServer) {
      certified.add(this.#process);
      lower.readStart();
    }
    // Methods of the underlying connection are delegated to the lower handle.
    for (const name of ofConnections) {
      const method = Reflect.get(lower, name) as ((...given: unknown[]) => unknown) | undefined;
      Object.defineProperty(this, name, { value: method?.bind(lower), writable: true });
    }
  }

  get writeQueueSize(): unknown {
    return Reflect.get(this.#lower, 'writeQueueSize') as unknown;
  }

  /** Starts the handshake, on the client. */
  start(): void {
    const { other, remotePort = 0 } = (this.#lower instanceof TcpHandle ? this.#lower.connection : null) ?? {};
    // External services and Clew's built-in servers have no certificate, so the handshake is skipped. The same goes for
    // a server without one that has agreed to an upgrade.
    const hasAgreed = this.#lower.bytesRead > 0;
    if (other && !certified.has(other) && (hasAgreed || this.#process.world.trustsTls(other.host.name, remotePort))) {
      this.#process.tick(() => this.#secure(), []);
      return;
    }
    this.#send({
      is: 'hello',
      name: this.#name,
      protocols: this.#offered.toString('latin1'),
      versions: this.#versions(),
    });
    this.#lower.readStart();
  }
  #versions(): Versions {
    return [this.#context.getMinProto(), this.#context.getMaxProto() || tls13];
  }
  #send(message: Message): void {
    const body = Buffer.from(JSON.stringify(message));
    const record = Buffer.concat([mark, Buffer.alloc(3), body]);
    record.writeUIntBE(body.length, 3, 3);
    this.#lower.write({}, record);
  }
  #ownChain(): Sent {
    return chainOf(this.#context).map(({ raw }) => raw.toString('base64'));
  }
  #trust(chain: Sent): void {
    const sent = chain.map((one) => new X509Certificate(Buffer.from(one, 'base64')));
    this.#peer = verify(sent, this.#context);
  }

  receive(chunk: Buffer): void {
    this.#arrived = this.#arrived.length === 0 ? chunk : Buffer.concat([this.#arrived, chunk]);
    while ((this.#state === 'shaking' || this.#state === 'turned away') && this.#arrived.length >= mark.length) {
      const all = this.#arrived;
      const end = all.length < headerBytes ? Infinity : headerBytes + all.readUIntBE(3, 3);
      if (!mark.equals(all.subarray(0, mark.length))) {
        this.#fail(
          this.#isServer && /^[A-Z]+ /.test(all.toString('latin1', 0, 8)) ? 'http request' : 'wrong version number',
        );
      } else if (end > all.length) return;
      else {
        this.#arrived = all.subarray(end);
        this.#handleMessage(JSON.parse(all.toString('utf8', headerBytes, end)) as Message);
      }
    }
    this.#hand();
  }
  #handleMessage(message: Message): void {
    switch (message.is) {
      case 'hello':
        this.#hello = message;
        this.#name = message.name;
        if (this.#isChoosing) this.oncertcb({ servername: message.name || '', OCSPRequest: false });
        else this.certCbDone();
        return;
      case 'answer': {
        const chain = message.asks === 'nothing' ? [] : this.#ownChain();
        this.#trust(message.chain);
        this.#protocol = message.protocol;
        this.#version = message.version;
        this.#send({ is: 'finished', chain });
        this.#secure(message.asks === 'must have' && chain.length === 0 ? 'turned away' : 'secure');
        return;
      }
      case 'finished':
        if (this.#asks !== 'nothing') this.#trust(message.chain);
        if (this.#asks !== 'must have' || message.chain.length > 0) this.#secure();
        else this.#fail('peer did not return a certificate', 'tlsv13 alert certificate required');
        return;
      case 'alert':
        this.#fail(message.reason);
    }
  }
  /** Called when the server has chosen its certificate for the name. Sends the server's response. */
  certCbDone(): void {
    if (this.#hello === null) return;
    const [least, most] = this.#versions();
    const { versions, protocols } = this.#hello;
    if (this.sni_context !== undefined) {
      if (!('getCertificate' in Object(this.sni_context))) throw new TypeError('Invalid SNI context');
      this.#context = this.sni_context;
    }
    this.#version = Math.min(most, versions[1]);
    const protocol = this.#choose(Buffer.from(protocols, 'latin1'));
    const chain = this.#ownChain();
    if (this.#version < Math.max(least, versions[0]))
      this.#fail('unsupported protocol', 'tlsv1 alert protocol version');
    else if (protocol === undefined) this.#fail('no application protocol', 'tlsv1 alert no application protocol');
    else if (chain.length === 0) this.#fail('no suitable signature algorithm', 'ssl/tls alert handshake failure');
    else {
      this.#protocol = protocol;
      this.#send({ is: 'answer', chain, protocol, version: this.#version, asks: this.#asks });
    }
  }
  /** Chooses the ALPN protocol. False if one side offers none; undefined if they have none in common. */
  #choose(offered: Buffer): string | false | undefined {
    if (offered.length === 0) return false;
    if (this.ALPNCallback !== undefined)
      return namesIn(offered.subarray(this.ALPNCallback(offered) ?? offered.length))[0];
    return this.#offered.length > 0 && namesIn(this.#offered).find((name) => namesIn(offered).includes(name));
  }
  #secure(state: 'secure' | 'turned away' = 'secure'): void {
    if (this.#state !== 'shaking') return;
    this.#state = state;
    this.onhandshakedone();
    this.#release(0);
    if (!this.reading) this.#lower.readStop();
  }
  #fail(reason: string, alert?: string): void {
    this.#state = 'failed';
    if (alert !== undefined) this.#send({ is: 'alert', reason: alert });
    // A pending write gets the error first.
    if (this.#waiting.length > 0) this.#release(errnoOf('EPROTO'));
    else this.onerror(sslError(reason));
  }
  #release(failure: number): void {
    for (const action of this.#waiting.splice(0)) action(failure);
  }

  #hand(): void {
    if (this.#state === 'secure' && this.#arrived.length > 0) {
      if (!this.reading) return;
      const chunk = this.#arrived;
      this.#arrived = chunk.subarray(chunk.length);
      this.say(chunk.length, chunk);
    }
    const end = this.#end;
    this.#end = 0;
    if (end !== 0) this.say(this.#state === 'failed' ? eof : end);
  }
  readStart(): number {
    if (this.#arrived.length > 0) this.#process.tick(() => this.#hand(), []);
    return this.#lower.readStart();
  }
  readStop(): number {
    return this.#state === 'shaking' ? 0 : this.#lower.readStop();
  }
  write(request: Request, chunk: Buffer): number {
    this.bytesWritten += chunk.length;
    if (this.#state !== 'shaking') return this.#lower.write(request, chunk);
    this.#waiting.push((failure) => {
      const status = failure || this.#lower.write(request, chunk);
      if (status !== 0 || !lastWriteWaits()) request.oncomplete?.(status);
    });
    return wrote(chunk.length, true);
  }
  shutdown(request: Request): number {
    if (this.#state !== 'shaking') return this.#lower.shutdown(request);
    this.#waiting.push((failure) => {
      if (failure !== 0 || this.#lower.shutdown(request) !== 0) request.oncomplete?.(0);
    });
    return 0;
  }
  /** Also closes the socket that was upgraded to TLS, if there is one. */
  close(closed: () => void = () => undefined): void {
    this.#state = 'failed';
    const owner = Reflect.get(this, ownerSymbol) as { ssl: unknown } | undefined;
    if (owner !== undefined) owner.ssl = null;
    const over = (): void => {
      this.#release(errnoOf('ECANCELED'));
      closed();
    };
    const socket = this._parentWrap;
    if (socket === null) this.#lower.close(over);
    else if (socket._handle === null) over();
    else socket.once('close', over).destroy();
  }

  setServername(name: string): void {
    this.#name = name;
  }
  getServername(): string | false {
    return this.#name;
  }
  setALPNProtocols(list: Buffer): void {
    this.#offered = list;
  }
  getALPNNegotiatedProtocol(): string | false {
    return this.#protocol;
  }
  setVerifyMode(isRequested: boolean, isNeeded: boolean): void {
    if (isRequested) this.#asks = isNeeded ? 'must have' : 'if there is one';
  }
  enableCertCb(): void {
    this.#isChoosing = true;
  }
  setKeyCert(context: Context): void {
    this.#context = context;
  }
  verifyError(): Error | null {
    return this.#peer.error;
  }
  getPeerCertificate(isDetailed = false): object | undefined {
    return described(this.#peer.path, isDetailed);
  }
  hasPeerCertificate(): boolean {
    return this.#peer.path.length > 0;
  }
  getCertificate(): object | undefined {
    return described(chainOf(this.#context), false);
  }
  getPeerX509Certificate(): unknown {
    return this.#peer.path[0]?.raw;
  }
  getX509Certificate(): unknown {
    return chainOf(this.#context)[0]?.raw;
  }
  getProtocol(): string {
    return this.#version === 0x301 ? 'TLSv1' : `TLSv1.${this.#version - 0x301}`;
  }
  getSession(): undefined {
    // Before the handshake the caller is Node itself, trying the next address.
    if (this.#state === 'secure') this.#process.announce('a session of TLS', 'there is none to resume');
  }
  getCipher(): object {
    this.#process.announce('the cipher of TLS', 'none is negotiated, so each version names a fixed one');
    const standardName = `TLS_${this.#version === tls13 ? 'AES_256_GCM_SHA384' : 'ECDHE_RSA_WITH_AES_128_GCM_SHA256'}`;
    const name = this.#version === tls13 ? standardName : 'ECDHE-RSA-AES128-GCM-SHA256';
    return { name, standardName, version: this.getProtocol() };
  }
}

const ofConnections = [
  ...['ref', 'unref', 'bind', 'bind6', 'connect', 'connect6', 'getsockname', 'getpeername'],
  ...['setNoDelay', 'setKeepAlive', 'setTypeOfService', 'getTypeOfService'],
];

/** Methods with fixed results. No session is ever resumed, which any server may decide, and there are no keys. */
const answers: Readonly<Record<string, unknown>> = {
  isSessionReused: false,
  getEphemeralKeyInfo: {},
  getSharedSigalgs: [],
  setMaxSendFragment: 1,
  setSession: undefined,
  getTLSTicket: undefined,
  enableSessionCallbacks: undefined,
  enableKeylogCallback: undefined,
  enableTrace: undefined,
  enableALPNCb: undefined,
  destroySSL: undefined,
  writesIssuedByPrevListenerDone: undefined,
};
/** The notices that are logged when a program calls one of those methods. */
const announced: Readonly<Record<string, readonly [what: string, how: string]>> = {
  enableKeylogCallback: ['the event "keylog" of TLS', 'there are no keys'],
  getSharedSigalgs: ['getSharedSigalgs of TLS', 'it is empty'],
};
const refused: Readonly<Record<string, string>> = {
  renegotiate: 'renegotiation',
  enablePskCallback: 'pre-shared keys',
  requestOCSP: 'OCSP',
  exportKeyingMaterial: 'keying material',
  getFinished: 'getFinished',
  getPeerFinished: 'getPeerFinished',
  useUserBuffer: 'the option "onread"',
};
for (const [name, answer] of Object.entries(answers)) {
  const value = (): unknown => {
    if (announced[name] !== undefined) caller().announce(...announced[name]);
    return answer;
  };
  Object.defineProperty(TlsHandle.prototype, name, { value });
}
for (const [name, what] of Object.entries(refused)) {
  Object.defineProperty(TlsHandle.prototype, name, { value: () => caller().refuse(`${what} of TLS`) });
}
