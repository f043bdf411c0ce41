/** The keep-alive timer of one TCP socket: it probes an idle connection, and gives up when the probes go unanswered. */

/** A socket's options, in Linux's units. */
export interface KeepAliveOptions {
  /** `SO_KEEPALIVE`. */
  readonly isEnabled: boolean;
  /** `TCP_KEEPIDLE`: how long nothing must arrive before the first probe. */
  readonly idleS: number;
  /** `TCP_KEEPINTVL`: the time between probes. */
  readonly intervalS: number;
  /** `TCP_KEEPCNT`: how many unanswered probes end the connection. */
  readonly count: number;
  /** `TCP_USER_TIMEOUT`: how long data or probes may go unanswered, in place of any count. 0 if it is not set. */
  readonly userTimeoutMs: number;
}

/** `tcp_keepalive_time`, `tcp_keepalive_intvl` and `tcp_keepalive_probes`. */
const linuxDefaults: KeepAliveOptions = { isEnabled: false, idleS: 7200, intervalS: 75, count: 9, userTimeoutMs: 0 };
/** What libuv sets unless the program says otherwise. */
export const libuvProbes = { intervalS: 1, count: 10 } as const;
/** A busy connection is checked at most this often, which saves events. */
const recheckUs = 1_000_000;

/** What the timer needs of its socket. */
export interface Probed {
  nowUs(): number;
  /** Runs a kernel timer. Returns a function that cancels it. */
  setTimer(delayUs: number, action: () => void): () => void;
  isOpen(): boolean;
  /** While data is unacknowledged, TCP retransmits it and sends no probes. */
  isRetransmitting(): boolean;
  /** Calls `acknowledged` with the round-trip time, unless the probe or its ACK is lost. */
  sendProbe(acknowledged: (roundTripUs: number) => void): void;
  /** Aborts the connection, and sends an RST. */
  timeOut(): void;
}

export class KeepAlive {
  /** When the last segment arrived. The socket keeps it current. */
  lastReceivedUs = 0;
  readonly #socket: Probed;
  #options = linuxDefaults;
  /** Null while the timer is not armed. */
  #cancel: (() => void) | null = null;

  constructor(socket: Probed) {
    this.#socket = socket;
  }

  get userTimeoutUs(): number {
    return this.#options.userTimeoutMs * 1000 || Infinity;
  }
  /** Like `setsockopt`: the other options keep their values. */
  set(change: Partial<KeepAliveOptions>): void {
    const before = this.#options;
    this.#options = { ...before, ...change };
    const { isEnabled, idleS } = this.#options;
    if (!isEnabled) return;
    const nowUs = this.#socket.nowUs();
    if (this.#cancel === null) this.lastReceivedUs = nowUs;
    else if (idleS === before.idleS) return;
    else this.#cancel();
    this.#arm(Math.max(0, this.lastReceivedUs + idleS * 1e6 - nowUs), 0);
  }

  #arm(delayUs: number, probes: number): void {
    const armedUs = this.#socket.nowUs();
    this.#cancel = this.#socket.setTimer(delayUs, () => this.#expire(this.lastReceivedUs > armedUs ? 0 : probes));
  }

  #expire(unanswered: number): void {
    const socket = this.#socket;
    const { isEnabled, idleS, intervalS, count } = this.#options;
    this.#cancel = null;
    if (!isEnabled || !socket.isOpen()) return;
    const leftUs = this.lastReceivedUs + idleS * 1e6 - socket.nowUs();
    const isOverdue = unanswered > 0 && socket.nowUs() - this.lastReceivedUs >= this.userTimeoutUs;
    if (leftUs > 0 || socket.isRetransmitting()) this.#arm(Math.max(leftUs, recheckUs), 0);
    else if (this.userTimeoutUs === Infinity ? unanswered >= count : isOverdue) socket.timeOut();
    else {
      socket.sendProbe((roundTripUs) => (this.lastReceivedUs = socket.nowUs() + roundTripUs));
      this.#arm(intervalS * 1e6, unanswered + 1);
    }
  }
}
