/** Prints the error of a command that failed in one line, and chooses its exit code. */

import { exitCodes, RunError, UnknownName, UsageError } from '../core/errors.ts';
import { messageWithPlace, ParseError, placeOf } from '../core/user-code.ts';
import { wrapped } from './screen.ts';
import { isLive } from './terminal.ts';

/** Plain descriptions of system error codes. */
const systemErrors: Readonly<Record<string, string>> = {
  ENOSPC: 'the disk is full',
  EDQUOT: 'the disk quota is used up',
  EACCES: 'permission denied',
  EPERM: 'permission denied',
  EROFS: 'the file system is read-only',
  EADDRINUSE: 'the port is taken',
  EMFILE: 'too many open files (see ulimit -n)',
  ENOMEM: 'out of memory',
};

function isSystemError(
  thrown: unknown,
): thrown is NodeJS.ErrnoException & { readonly address?: string; readonly port?: number } {
  return thrown instanceof Error && 'code' in thrown && typeof thrown.code === 'string';
}

/** Describes an error for the user. */
export function describeError(thrown: unknown): string {
  if (thrown instanceof UsageError || thrown instanceof RunError) return thrown.message;
  const description = isSystemError(thrown) ? systemErrors[thrown.code ?? ''] : undefined;
  if (isSystemError(thrown) && description !== undefined) {
    const where = thrown.path ?? (thrown.port === undefined ? undefined : `${thrown.address ?? ''}:${thrown.port}`);
    return `${description}${where === undefined ? '' : `: ${where}`} (${thrown.code ?? ''}${thrown.syscall === undefined ? '' : ` on ${thrown.syscall}`})`;
  }
  return `unexpected error: ${messageWithPlace(thrown)}${placeOf(thrown) === null ? ' (CLEW_DEBUG=1 shows where)' : ''}`;
}

/**
 * Prints the error in one line and returns the exit code. It adds the source excerpt of a parse error, and the stack if
 * `CLEW_DEBUG=1`.
 */
export function printError(thrown: unknown, write: (line: string) => void): number {
  const text = thrown instanceof UnknownName && isLive(process.stderr) ? thrown.brief : describeError(thrown);
  write(wrapped(`clew: ${text.replaceAll(/\s*\n\s*/g, ' | ')}`, process.stderr));
  if (thrown instanceof ParseError) write(thrown.excerpt);
  printStack(thrown, write);
  return thrown instanceof UsageError ? exitCodes.usage : exitCodes.crash;
}

/** Prints nothing unless `CLEW_DEBUG=1`. */
export function printStack(thrown: unknown, write: (line: string) => void): void {
  if (process.env['CLEW_DEBUG'] === '1' && thrown instanceof Error) write(thrown.stack ?? '');
}
