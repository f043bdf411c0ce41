/** `node:util` and `node:url`, with deprecation warnings once per program. Node emits them once per thread. */

import realUrl from 'node:url';
import realUtil from 'node:util';
import type { Call } from '../../os/isolation/callable.ts';
import { caller } from '../../os/process.ts';
import { natives } from './natives/index.ts';
import { real, type Module } from './refused.ts';
import { warnOutsidePackages } from './warnings.ts';

export function deprecate(action: Call, message: string, code?: string): Call {
  // Let Node throw its own error for an invalid code.
  if (code !== undefined) realUtil.deprecate(action, message, code);
  let hasWarned = false;
  function deprecated(this: unknown, ...given: unknown[]): unknown {
    const process = caller();
    const codes = process.own('deprecations', () => new Set<string>());
    if (!hasWarned && !(code !== undefined && codes.has(code))) {
      process.warn(message, 'DeprecationWarning', code);
      if (code !== undefined) codes.add(code);
    }
    hasWarned = true;
    const as = new.target as typeof deprecated | undefined;
    return as === undefined ? Reflect.apply(action, this, given) : (Reflect.construct(action, given, as) as unknown);
  }
  Object.setPrototypeOf(deprecated, action);
  if ('prototype' in action) deprecated.prototype = action.prototype as unknown;
  return deprecated;
}

/** Node had these up to version 22, and packages still call them. */
const former: Readonly<Record<string, (value: unknown) => boolean>> = {
  isBoolean: (value) => typeof value === 'boolean',
  isBuffer: Buffer.isBuffer,
  isDate: realUtil.types.isDate,
  isError: (value) => value instanceof Error,
  isFunction: (value) => typeof value === 'function',
  isNull: (value) => value === null,
  isNullOrUndefined: (value) => value === null || value === undefined,
  isNumber: (value) => typeof value === 'number',
  isObject: (value) => value !== null && typeof value === 'object',
  isPrimitive: (value) => value === null || (typeof value !== 'object' && typeof value !== 'function'),
  isRegExp: realUtil.types.isRegExp,
  isString: (value) => typeof value === 'string',
  isSymbol: (value) => typeof value === 'symbol',
  isUndefined: (value) => value === undefined,
};

function parse(...given: unknown[]): unknown {
  const warning = '`url.parse()` behavior is not standardized and prone to errors that have security implications.';
  warnOutsidePackages(
    'DEP0169',
    `${warning} Use the WHATWG URL API instead. CVEs are not issued for \`url.parse()\` vulnerabilities.`,
  );
  return (Reflect.get(realUrl, 'parse') as Call)(...given);
}
export const url = (): Module => ({ ...realUrl, parse });

/** Node's own function reads the `NODE_DEBUG` of the real process. */
function debuglog(section: string, onFirstUse?: (log: Call) => void): Call {
  const process = caller();
  const patterns = (process.command.env['NODE_DEBUG'] ?? '').replaceAll(/[|\\{}()[\]^$+?.]/g, '\\$&');
  const enabled = new RegExp(`^(?:${patterns.replaceAll('*', '.*').replaceAll(',', '|')})$`, 'i').test(section);
  const log: Call = (...given) => {
    if (enabled) process.say(`${section.toUpperCase()} ${process.pid}: ${realUtil.format(...given)}`);
  };
  let isUsed = false;
  const logger: Call = (...given) => {
    if (!isUsed) onFirstUse?.(Object.assign(log, { enabled }));
    isUsed = true;
    log(...given);
  };
  return Object.assign(logger, { enabled });
}

const timed = natives('util', () => ({}));
/** Node's own code, evaluated for the process at the first call, so that it gets the simulated timers. */
const withTimers = (name: string): Call =>
  ({
    [name]: (...given: readonly unknown[]) => (timed(caller())(`internal/util/${name}`) as unknown as Call)(...given),
  })[name] as Call;

export const util = (): Module => ({
  ...former,
  ...real('util'),
  deprecate,
  debuglog,
  debounce: withTimers('debounce'),
  throttle: withTimers('throttle'),
  debug: debuglog,
  setTraceSigInt: () => undefined,
});
