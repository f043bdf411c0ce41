/**
 * All output of commands goes through here. It may contain untrusted keys, errors, log lines or file names. Their
 * control characters and CI commands are escaped, while Clew's own colours pass. Callers keep the other half of the
 * rule: input never begins a line, so they put a label before it and use `joinLines`.
 */

import { visible } from '../../reports/format/values.ts';
import { unicodeEscaped, withoutCiCommands } from '../core/log-line.ts';

/**
 * Stands for the escape character in Clew's own sequences. It is random per process, so that no input can contain it.
 * It avoids node:crypto, which every command would then have to load.
 */
const mark = `\u001b${[Math.random(), Math.random()].map((part) => part.toString(36).slice(2)).join('')}`;

/** Marks a control sequence as Clew's own, so that it reaches the terminal. */
export function ownSequence(sequence: string): string {
  return sequence.replaceAll('\u001b', mark);
}

/** Goes to the beginning of the line and empties it. */
export const clearLine = ownSequence('\u001b[G\u001b[2K');

/** A colour, as `ownSequence` makes it. */
export const ownColour = new RegExp(`${mark}\\[[0-9;]*m`, 'g');

/** Keeps Clew's own sequences, and escapes all other control characters, as in `\u001b`. */
export function forTerminal(text: string): string {
  return withoutCiCommands(text.split(mark).map(visible).join('\u001b').replaceAll(unusualSpace, unicodeEscaped));
}

/** A no-break space and its kin look like a space, and make two values seem equal. */
const unusualSpace = /[\u00A0\u1680\u2000-\u200A\u202F\u205F\u3000]/g;

/** Joins lines. A line break inside one, which may come from a key or an error, is escaped. */
export function joinLines(lines: readonly string[]): string {
  return lines.map((line) => line.replaceAll('\n', '\\u000a')).join('\n');
}

export const stdout = { write: (text: string): void => void process.stdout.write(forTerminal(text)) };
export const stderr = { write: (text: string): void => void process.stderr.write(forTerminal(text)) };

/** Prints lines of progress or notes, which are no part of a command's result. */
export const say = (...lines: readonly string[]): void => stderr.write(`${joinLines(lines)}\n`);

/** Whether the stream is an interactive terminal. A CI log is not, even if it claims to be a TTY. */
export function isLive(stream: NodeJS.WriteStream): boolean {
  return stream.isTTY && process.env['CI'] === undefined && process.env['TERM'] !== 'dumb';
}
