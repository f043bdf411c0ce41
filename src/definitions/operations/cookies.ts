/** The cookies of one client. A service has one origin, so domains and `Secure` play no part. */

interface Cookie {
  readonly name: string;
  readonly value: string;
  readonly path: string;
  readonly expiresMs: number;
}

/** The cookies that one call sends and receives. */
export interface CallCookies {
  /** The `Cookie` header of a request; empty if there is no cookie. */
  headerFor(path: string): string;
  receive(path: string, setCookie: readonly string[]): void;
}

function parse(line: string, requestPath: string): Cookie {
  const [[name = '', value = ''] = [], ...rest] = line.split(';').map((part) => {
    const [before = '', ...after] = part.split('=');
    return [before.trim(), after.join('=').trim()];
  });
  const attributes = new Map(rest.map(([attribute = '', text = '']) => [attribute.toLowerCase(), text]));
  const maxAgeMs = 1000 * Number(attributes.get('max-age') ?? NaN);
  const expiresMs = Number.isNaN(maxAgeMs) ? Date.parse(attributes.get('expires') ?? '') : Date.now() + maxAgeMs;
  const given = attributes.get('path') ?? '';
  const path = given.startsWith('/') ? given : requestPath.slice(0, Math.max(1, requestPath.lastIndexOf('/')));
  return { name, value, path, expiresMs: Number.isNaN(expiresMs) ? Infinity : expiresMs };
}

const isUnder = (path: string, folder: string): boolean =>
  path === folder || path.startsWith(folder.endsWith('/') ? folder : `${folder}/`);

/**
 * Keeps the cookies of each call apart, in the order in which they arrived. A call that is repeated one at a time can
 * then send what the concurrent call had: the cookies of the calls `from`, and not those of a call that overlapped it.
 */
export function cookieJar() {
  const received: { readonly call: number; readonly cookie: Cookie }[] = [];
  return (call: number, from?: readonly number[]): CallCookies => ({
    headerFor(path) {
      const known =
        from === undefined ? received : [...from, call].flatMap((n) => received.filter((one) => one.call === n));
      const latest = new Map(known.map(({ cookie }) => [`${cookie.name} ${cookie.path}`, cookie]));
      return [...latest.values()]
        .filter((cookie) => cookie.expiresMs > Date.now() && isUnder(path, cookie.path))
        .map(({ name, value }) => `${name}=${value}`)
        .join('; ');
    },
    receive(path, setCookie) {
      for (const line of setCookie) received.push({ call, cookie: parse(line, path) });
    },
  });
}
