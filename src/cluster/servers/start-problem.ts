/**
 * Explains in one sentence why a server did not start: with advice for common mistakes, and otherwise by quoting the
 * server's output.
 */

import { missingPackageIn, RunError } from '../../core/errors.ts';
import { peerProblemIn } from '../../core/peer-packages.ts';
import type { Printed } from '../../core/printed.ts';
import { quoted } from '../../core/crash-output.ts';

/** The field of the definition at which a start has failed, and the node, unless the field is for all nodes. */
export interface StartStep {
  readonly field: 'files' | 'prepare' | 'run' | 'ready' | 'afterStart' | 'setup' | 'client';
  readonly node?: string;
}

export class StartFailed extends RunError {
  readonly step: StartStep;
  constructor(message: string, step: StartStep) {
    super(message);
    this.step = step;
  }
}

const inOwnDirectory = (file: string): string =>
  `did not find ${file}. Without "cwd", a program starts in its node's empty directory: for the folder of the definition, add cwd: '.' beside "command"`;

/** What programs print for a common mistake, and the advice to give instead. */
const mistakes: readonly (readonly [printed: RegExp, advice: (found: string) => string])[] = [
  [/Cannot find module '[^']*\/clew-nodes-[^/']+\/[^/']+\/([^']+)'(?! imported from)/, inOwnDirectory],
  [
    /Cannot find module '(\/[^']+)'(?! imported from)/,
    (path) => `has no script ${path}: build it first, or fix the command that "run" returns`,
  ],
  [
    /^Error: connect ECONNREFUSED (?:127\.0\.0\.1|::1):(\d+)/m,
    (port) =>
      `exited because it found no server at localhost:${port}: name that server in the definition, as in needs: { localhost: redis() }`,
  ],
  [
    /unsupported for files under node_modules, for "[^"]*\/([^/"]+)"/,
    (name) =>
      `can't run ${name}, since Node.js does not run TypeScript within node_modules: copy it out, or use --cluster sim`,
  ],
  [/^([^/\s]\S*) can't be started: no such file/m, inOwnDirectory],
  [/can't open file '\/nodes\/[^/]+\/([^']+)'/, inOwnDirectory],
  [/Could not locate (a Flask application)/, inOwnDirectory],
  [/Unable to access jarfile ([^/\s]\S*)/, inOwnDirectory],
];

/** Null where `text` is not about a missing or outdated package. */
export function needsPackage(name: string, text: string): string | null {
  const missing = missingPackageIn(text);
  return missing === null ? peerProblemIn(text) : `${name} needs the package "${missing}": npm install ${missing}`;
}

/**
 * The advice for a common mistake; null if the output shows none. An error that the program has handled is no evidence.
 */
function adviceOn(name: string, { uncaught, error, last }: Printed): string | null {
  const text = uncaught ?? [error, ...last].join('\n');
  const needs = needsPackage(name, text);
  if (needs !== null) return needs;
  for (const [pattern, advice] of mistakes) {
    const found = pattern.exec(text)?.[1];
    if (found !== undefined) return `${name} ${advice(found)}`;
  }
  return null;
}

export const isCommonMistake = (printed: Printed): boolean => adviceOn('', printed) !== null;

const refusesRoot =
  /(?:not|n't|refus\w+|how)\b[^\n]{0,40}\b(?:run|start|execut)[^\n]{0,40}\b(?:as|by) (?:the )?(?:user )?["']?(?:root|superuser)|"root" execution/i;

/** Quotes a program that has exited. Programs run as root in their namespaces, even if Clew does not. */
export function quotedWithAdvice(printed: Printed): string {
  const { uncaught, error, last } = printed;
  const advice = refusesRoot.test([uncaught, error, ...last].join('\n'))
    ? '; it refuses to run as root: add "unprivileged: true" beside its "command"'
    : '';
  return `${quoted(printed)}${advice}${refusalsIn(printed)}`;
}

/** Lists refused features, as the end of a sentence. Without an uncaught error, it is unknown whether they mattered. */
const refusalsIn = ({ refusals = [] }: Printed): string =>
  refusals.length === 0 ? '' : `; it also got an error, which may be harmless, for ${refusals.join('; and for ')}`;

export function endedAtStart(name: string, printed: Printed): string {
  const advice = adviceOn(name, printed);
  if (advice !== null) return advice;
  if (printed.uncaught !== undefined) return `${name} exited with ${printed.uncaught}`;
  return `${name} exited; ${quotedWithAdvice(printed)}`;
}

/** `problem` is the error of the last readiness check. */
function whyNotReady(problem: string): string {
  const port = /ECONNREFUSED \S+:(\d+)/.exec(problem)?.[1];
  if (port === undefined) return problem;
  return `nothing listens on its port ${port} (${problem}): if it is still starting, raise startsWithinS. Otherwise correct the port in the definition, or let the server listen on 0.0.0.0`;
}

export function notReady(name: string, printed: Printed, problem: string, withinMs: number): string {
  const why = whyNotReady(problem);
  // A server that listens on another port mentions that in its last line, if at all.
  const relevant = why === problem ? printed : { ...printed, last: printed.last.slice(-1), error: null };
  return `${name} was not ready within ${withinMs / 1000} s: ${why}; ${quoted(relevant)}${refusalsIn(printed)}`;
}
