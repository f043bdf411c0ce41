/** The result of `fetch` if the whole answer arrived at once: a `Response` of Node's whose parts are made only when they are asked for. */

/** The constructor of Node's own does too much. */
const Base = function Response(): void {
  // Everything is in `Answer`.
} as unknown as new () => object;
Object.defineProperty(Base, 'prototype', { value: Response.prototype });

export interface Answered {
  readonly url: URL;
  readonly status: number;
  readonly statusText: string;
  /** Names and values in turns. */
  readonly headers: readonly Buffer[];
  readonly body: Buffer;
}

const immutable = (): never => {
  throw new TypeError('immutable');
};
const fixed = { append: { value: immutable }, set: { value: immutable }, delete: { value: immutable } };

/** Node's own `Response` with the same answer, for what is rarely asked for. */
let fullOf: (answer: Answer) => Response;

class Answer extends Base {
  static {
    fullOf = (answer) => answer.#whole();
  }
  readonly #answered: Answered;
  #headers: Headers | null = null;
  /** Its text was read here. */
  #isRead = false;
  #full: Response | null = null;

  constructor(answered: Answered) {
    super();
    this.#answered = answered;
  }
  get url(): string {
    const { href, hash } = this.#answered.url;
    return hash === '' ? href : href.slice(0, -hash.length);
  }
  get status(): number {
    return this.#answered.status;
  }
  get ok(): boolean {
    return this.status >= 200 && this.status < 300;
  }
  get statusText(): string {
    return this.#answered.statusText;
  }
  get headers(): Headers {
    if (this.#headers !== null) return this.#headers;
    const { headers: all } = this.#answered;
    const headers = new Headers();
    for (let i = 0; i < all.length; i += 2) headers.append(String(all[i]), all[i + 1]?.toString('latin1') ?? '');
    return (this.#headers = Object.defineProperties(headers, fixed));
  }
  async text(): Promise<string> {
    if (this.#isRead || this.#full !== null) return this.#whole().text();
    this.#isRead = true;
    const text = this.#answered.body.toString();
    // A mark of the order of bytes is no part of the text.
    return text.startsWith('\ufeff') ? text.slice(1) : text;
  }
  async json(): Promise<unknown> {
    return JSON.parse(await this.text());
  }
  clone(): Answer | Response {
    return this.#isRead || this.#full !== null ? this.#whole().clone() : new Answer(this.#answered);
  }
  #whole(): Response {
    if (this.#full !== null) return this.#full;
    const { status, statusText, body } = this.#answered;
    const isEmpty = [204, 205, 304].includes(status);
    this.#full = new Response(isEmpty ? null : new Uint8Array(body), { status, statusText, headers: this.headers });
    if (this.#isRead) void this.#full.arrayBuffer();
    return this.#full;
  }
}

Object.defineProperties(Answer.prototype, { type: { value: 'basic' }, constructor: { value: Response } });
for (const [name, { get }] of Object.entries(Object.getOwnPropertyDescriptors(Response.prototype))) {
  function ofFull(this: Answer, ...given: unknown[]): unknown {
    const found = Reflect.get(fullOf(this), name) as () => unknown;
    return get === undefined ? Reflect.apply(found, fullOf(this), given) : found;
  }
  if (!Object.hasOwn(Answer.prototype, name))
    Object.defineProperty(Answer.prototype, name, get === undefined ? { value: ofFull } : { get: ofFull });
}

export function answerOf(answered: Answered): Response {
  const made: object = new Answer(answered);
  return made as Response;
}
