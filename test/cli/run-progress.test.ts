import { createColors } from 'picocolors';
import { describe, expect, it } from 'vitest';
import { fit, runProgress, tickLine, type RunProgress } from '../../src/cli/run-progress.ts';
import { forTerminal, ownSequence } from '../../src/cli/terminal.ts';
import type { Tick } from '../../src/runner/execute/run-events.ts';

const plain = createColors(false);
/** The line is empty, and the cursor at its beginning. */
const emptied = '\u001b[G\u001b[2K';

const tick = (timeS: number, more: Partial<Tick> = {}): Tick => {
  return {
    kind: 'tick',
    timeS,
    ok: 1204,
    fail: 3,
    info: 12,
    rate: 100.6,
    faults: [],
    leader: 'n2',
    done: 0,
    total: 1,
    ...more,
  };
};

/** A progress line whose clock stands where the test puts it. */
function watched(live: boolean, columns = 200): { shown: RunProgress; at: (ms: number) => void; text: () => string } {
  let nowMs = 0;
  let written = '';
  const shown = runProgress({
    write: (text) => (written += forTerminal(text)),
    live,
    columns: () => columns,
    colours: plain,
    now: () => nowMs,
  });
  return { shown, at: (ms) => (nowMs = ms), text: () => written };
}

describe('the progress line', () => {
  it('shows time, rate, counts, leader and faults', () => {
    expect(tickLine(tick(12.34, { faults: ['partition', 'clock'] }), 'run', plain)).toBe(
      '  12.3 s  101 ops/s  1,204 ok  3 failed  12 unknown  leader n2  faults partition, clock',
    );
    expect(tickLine(tick(1, { leader: null, done: 4, total: 20 }), 'heal', plain)).toBe(
      'run 5/20     1.0 s  101 ops/s  1,204 ok  3 failed  12 unknown  no leader  no faults  healed',
    );
    expect(tickLine(tick(1, { faults: ['kill'] }), 'heal', plain)).toMatch(/faults kill {2}healing$/);
    // Of a system in which nobody leads.
    const { leader: _leader, ...leaderless } = tick(1);
    expect(tickLine(leaderless, 'run', plain)).not.toContain('leader');
  });

  it('says what the run is waiting for', () => {
    expect(tickLine(tick(61, { waitingFor: 'the final reads' }), 'heal', plain)).toContain(
      '61.0 s  waiting for the final reads  ',
    );
  });

  it('is redrawn at most ten times a second, however fast virtual time passes', () => {
    const { shown, at, text } = watched(true);
    for (let ms = 0; ms < 1000; ms++) {
      at(ms);
      shown.onEvent(tick(ms));
    }
    expect(text().split(emptied)).toHaveLength(1 + 10);
    expect(text()).not.toContain('\n');
    shown.end();
    expect(text().endsWith(emptied)).toBe(true);
  });

  it('announces the healing once', () => {
    const { shown, text } = watched(false);
    shown.onEvent({ kind: 'phase', phase: 'heal' });
    shown.onEvent({ kind: 'phase', phase: 'heal' });
    expect(text().match(/healing/g)).toHaveLength(1);
  });

  it('comes back below a message', () => {
    const { shown, text } = watched(true);
    shown.onEvent(tick(1));
    const before = text();
    shown.onEvent({ kind: 'message', level: 'warning', text: 'mind the gap' });
    expect(text().slice(before.length)).toMatch(/^\u001b\[G\u001b\[2Kwarning: mind the gap\n +1\.0 s /);
  });

  it('never wraps, and colours do not count towards its width', () => {
    const { shown, text } = watched(true, 40);
    shown.onEvent(tick(1, { faults: ['partition'] }));
    expect(text().replace(emptied, '')).toHaveLength(39);
    const red = ownSequence(createColors(true).red('abcdef'));
    expect(fit(red, 6)).toBe(red);
    expect(fit(red, 3)).toBe(red.replace('abcdef', 'abc'));
  });

  it('is a line every five seconds where it can not be redrawn', () => {
    const { shown, at, text } = watched(false);
    for (let ms = 0; ms <= 12_000; ms += 100) {
      at(ms);
      shown.onEvent(tick(ms / 1000));
    }
    expect(text().match(/^ +\d+\.\d s .*$/gm)).toEqual([
      expect.stringMatching(/^ +5\.0 s /),
      expect.stringMatching(/^ +10\.0 s /),
    ]);
    expect(text()).not.toContain('\u001b');
  });

  it('has the rate since the line above it, where it can not be redrawn', () => {
    const { shown, at, text } = watched(false);
    shown.onEvent(tick(0, { ok: 0, rate: 0 }));
    at(5000);
    shown.onEvent(tick(10, { ok: 400, rate: 0 }));
    expect(text()).toContain(' 40 ops/s  400 ok');
  });

  it('reports each of many runs in one line, with its reason if any', () => {
    const { shown, text } = watched(false);
    shown.onEvent({ kind: 'run', number: 1, total: 2, seed: 1 });
    shown.onEvent({ kind: 'phase', phase: 'start' });
    shown.onEvent({ kind: 'done', number: 1, total: 2, valid: true, reason: null, directory: 'a' });
    shown.onEvent({ kind: 'done', number: 2, total: 2, valid: false, reason: 'read 1 after 2', directory: 'b' });
    expect(text()).toBe('run 1/2  valid\nrun 2/2  INVALID: read 1 after 2  b\n');
  });
});
