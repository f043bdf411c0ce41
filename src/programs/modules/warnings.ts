/** What Node says on stderr of its own accord. */

import type { Process } from '../process.ts';
import { invalidType } from '../system-error.ts';

export interface Warning extends Error {
  readonly code?: string;
  readonly detail?: string;
}
interface Options {
  readonly type?: string;
  readonly code?: string;
  readonly detail?: string;
}

/** Of what `process.emitWarning` is given. */
export function warningOf(warning: string | Error, type: string | Options = 'Warning', code?: string): Warning {
  if (warning instanceof Error) return warning;
  if (typeof (warning as unknown) !== 'string')
    throw invalidType('warning', 'of type string or an instance of Error', warning);
  const options = typeof type === 'string' ? { type, ...(typeof code === 'string' ? { code } : {}) } : type;
  const { type: name = 'Warning', ...more } = options;
  return Object.assign(new Error(warning), { name, ...more });
}

/** Tells all that listen, after the present turn. The first of them prints it. */
export function warn(process: Process, warning: Warning): void {
  const { noDeprecation, throwDeprecation } = process.self as { noDeprecation?: boolean; throwDeprecation?: boolean };
  const isDeprecation = warning.name === 'DeprecationWarning';
  if (isDeprecation && noDeprecation === true) return;
  process.tick(() => {
    if (isDeprecation && throwDeprecation === true) throw warning;
    process.self.emit('warning', warning);
  }, []);
}

/** The listener that each process begins with. */
export const printWarning =
  (process: Process) =>
  ({ name, message, code, detail }: Warning): void => {
    const { NODE_NO_WARNINGS: isOff } = process.command.env;
    if (isOff === '1') return;
    process.say(`(node:${process.pid}) ${code === undefined ? '' : `[${code}] `}${name}: ${message}`);
    if (typeof detail === 'string') process.say(detail);
  };
