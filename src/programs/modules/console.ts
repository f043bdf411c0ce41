/** The console of each process, with the times of its machine's clock. */

import { Console } from 'node:console';
import { classOf } from '../callable.ts';
import { caller, type Process } from '../process.ts';

type Options = ConstructorParameters<typeof Console>[0];

/** `1.5ms`, `2.004s`, `1:05.250 (m:ss.mmm)` */
function inWords(ms: number): string {
  if (ms < 1000) return `${Number(ms.toFixed(3))}ms`;
  if (ms < 60_000) return `${(ms / 1000).toFixed(3)}s`;
  const [hours, minutes] = [Math.floor(ms / 3_600_000), Math.floor(ms / 60_000) % 60];
  const seconds = ((ms % 60_000) / 1000).toFixed(3).padStart(6, '0');
  if (hours === 0) return `${minutes}:${seconds} (m:ss.mmm)`;
  return `${hours}:${String(minutes).padStart(2, '0')}:${seconds.slice(0, 2)} (h:mm:ss)`;
}

/** Node's own, but for what looks at the clock. */
function consoleTo(...given: readonly unknown[]): Console {
  const made = new Console(...(given as [Options]));
  const begun = new Map<string, number>();
  const nowMs = (): number => caller().host.monotonicUs() / 1000;
  const show = (call: string, label: string, more: readonly unknown[]): void => {
    const since = begun.get(label);
    if (since === undefined) caller().warn(`No such label '${label}' for console.${call}()`);
    else made.log('%s: %s', label, inWords(nowMs() - since), ...more);
  };
  return Object.assign(made, {
    time(name: unknown = 'default'): void {
      const label = String(name);
      if (begun.has(label)) caller().warn(`Label '${label}' already exists for console.time()`);
      else begun.set(label, nowMs());
    },
    timeLog: (name: unknown = 'default', ...more: readonly unknown[]) => show('timeLog', String(name), more),
    timeEnd(name: unknown = 'default'): void {
      show('timeEnd', String(name), []);
      begun.delete(String(name));
    },
  });
}
/** For programs that make one of their own. */
const OwnConsole = classOf(consoleTo, Console);

export const consoleOf = (process: Process): Console =>
  process.own('console', () => {
    const { stdout, stderr } = process.self as unknown as Pick<NodeJS.Process, 'stdout' | 'stderr'>;
    return Object.assign(consoleTo({ stdout, stderr, colorMode: false }), { Console: OwnConsole });
  });
