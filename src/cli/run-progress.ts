/** Shows the progress of a run: one line that is redrawn in a terminal, a plain line every five seconds elsewhere. */

import type { Colours } from './colours.ts';
import type { Phase, RunEvent, RunObserver, Tick } from '../runner/execute/run-events.ts';
import { wrapLine } from './screen.ts';
import { clearLine, joinLines, ownColour } from './terminal.ts';
import { readable } from '../../reports/format/readable.ts';

export interface ProgressOptions {
  readonly write: (text: string) => void;
  /** Redraw one line; otherwise every line stays. */
  readonly live: boolean;
  /** Columns of the terminal. */
  readonly columns: () => number;
  readonly colours: Colours;
  /** Wall-clock time in ms; the virtual time of a simulated run passes much faster. */
  readonly now: () => number;
  /** The verdict gets one screen. A violation then shows only in the live line, since the verdict may lead with another. */
  readonly isBrief?: boolean;
}

export interface RunProgress extends RunObserver {
  /** Removes the live line, so that the next output starts on a line of its own. */
  end(): void;
}

const redrawMs = 100;
const plainMs = 5_000;

const phaseLabels: Readonly<Record<Phase, string>> = {
  cluster: 'cluster',
  start: 'starting',
  run: 'running',
  heal: 'healing, then the final reads',
  check: 'checking',
  report: 'writing the report',
};

const thousands = (count: number): string => String(Math.round(count)).replaceAll(/\B(?=(\d{3})+$)/g, ',');

/** `  12.3 s  101 ops/s  1,204 ok  3 failed  12 unknown  leader n2  faults partition, clock` */
export function tickLine(tick: Tick, phase: Phase, colours: Colours): string {
  const runs = tick.total > 1 ? [`run ${tick.done + 1}/${tick.total}`] : [];
  const faults = tick.faults.length > 0 ? colours.yellow(`faults ${tick.faults.join(', ')}`) : 'no faults';
  const leader =
    tick.leader === undefined ? [] : [tick.leader === null ? colours.yellow('no leader') : `leader ${tick.leader}`];
  return [
    ...runs,
    `${tick.timeS.toFixed(1).padStart(6)} s`,
    // A narrow terminal cuts the end of the line.
    ...(tick.violation === undefined ? [] : [colours.red(`VIOLATION at ${tick.violation.timeS.toFixed(1)} s`)]),
    ...(tick.waitingFor === undefined ? [] : [`waiting for ${tick.waitingFor}`]),
    `${thousands(tick.rate)} ops/s`,
    colours.green(`${thousands(tick.ok)} ok`),
    `${thousands(tick.fail)} failed`,
    `${thousands(tick.info)} unknown`,
    ...leader,
    faults,
    ...(phase === 'heal' ? [tick.faults.length > 0 ? 'healing' : 'healed'] : []),
  ].join('  ');
}

/** The rate of a plain line has to fit the counts of the line above it, and a tick has only that of the last second. */
function rateSince(earlier: Tick, tick: Tick): number {
  if (earlier.done !== tick.done || earlier.timeS >= tick.timeS) return tick.rate;
  const completed = ({ ok, fail, info }: Tick): number => ok + fail + info;
  return (completed(tick) - completed(earlier)) / (tick.timeS - earlier.timeS);
}

const colourOrCharacter = new RegExp(`${ownColour.source}|[^]`, 'gu');

/** At most `columns` characters on the screen; colours count for nothing and are ended where the text is cut. */
export function fit(line: string, columns: number): string {
  let width = 0;
  let result = '';
  for (const [part] of line.matchAll(colourOrCharacter)) {
    if (part.length > 2) result += part;
    else if (width < columns) {
      result += part;
      width++;
    }
  }
  return result;
}

export function runProgress({ write, live, columns, colours, now, isBrief = false }: ProgressOptions): RunProgress {
  let phase: Phase = 'cluster';
  let runs = 1;
  let shown = '';
  let drawnAt = -Infinity;
  let drawn: Tick | undefined;

  const draw = (line: string): void => {
    shown = fit(line, Math.max(20, columns() - 1));
    write(`${clearLine}${shown}`);
  };
  /** Prints a permanent line above the live line. */
  const say = (text: string): void => {
    const line = joinLines([text]);
    if (!live) write(`${line}\n`);
    else write(`${clearLine}${wrapLine(line, Math.max(20, columns())).join('\n')}\n${shown}`);
  };

  const onPhase = (event: Extract<RunEvent, { kind: 'phase' }>): void => {
    // A run heals again after each crash of its final phase.
    if (phase === 'heal' && event.phase === 'heal') return;
    phase = event.phase;
    const line = `${phaseLabels[phase]}${event.detail === undefined ? '' : `: ${event.detail}`}`;
    // With many runs their phases are noise; the cluster is chosen once for all of them.
    if (phase === 'cluster') say(line);
    else if (live) draw(`${runs > 1 ? `${colours.dim('…')} ` : ''}${line}`);
    else if (runs === 1) say(line);
  };

  const onTick = (tick: Tick): void => {
    const at = now();
    if (at - drawnAt < (live ? redrawMs : plainMs)) return;
    if (live) draw(tickLine(tick, phase, colours));
    // The first plain line comes after five seconds, not at once.
    else if (drawn !== undefined) say(tickLine({ ...tick, rate: rateSince(drawn, tick) }, phase, colours));
    drawnAt = at;
    drawn = tick;
  };

  const onDone = (event: Extract<RunEvent, { kind: 'done' }>): void => {
    if (event.total === 1) return;
    const { valid } = event;
    const verdict =
      valid === true ? colours.green('valid') : valid === false ? colours.red('INVALID') : colours.yellow('unknown');
    const why = event.reason === null ? '' : `: ${readable(event.reason)}`;
    const where = valid === true || event.directory === null ? '' : `  ${event.directory}`;
    say(`run ${event.number}/${event.total}  ${verdict}${why}${where}`);
  };

  return {
    onEvent(event) {
      switch (event.kind) {
        case 'run':
          runs = event.total;
          return;
        case 'phase':
          onPhase(event);
          return;
        case 'tick':
          onTick(event);
          return;
        case 'fault':
          return;
        case 'message':
          if (event.isInResult === true || (isBrief && live && event.violation !== undefined)) return;
          say(event.level === 'warning' ? colours.yellow(`warning: ${event.text}`) : event.text);
          return;
        case 'done':
          onDone(event);
          return;
      }
    },
    end() {
      if (live && shown !== '') write(clearLine);
      shown = '';
    },
  };
}
