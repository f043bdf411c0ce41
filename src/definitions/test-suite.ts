/** The user's own tests in a compose project, as plain data. */

/** Whether a system's path is that of a compose file, and not of a module. */
export const isComposeFile = (path: string): boolean => /\.ya?ml$/.test(path);

/** The prefixes of the commands in a test template of Antithesis, which say when a command runs. */
export const templateKinds = [
  'first',
  'parallel_driver',
  'serial_driver',
  'singleton_driver',
  'anytime',
  'eventually',
  'finally',
] as const;

export interface TestCommand {
  /** Unique in its project. Plans have only this name, and never a command line. */
  readonly name: string;
  readonly service: string;
  readonly argv: readonly string[];
  /** An ordinary test was not written for faults, and may fail during them. */
  readonly kind: (typeof templateKinds)[number] | 'ordinary';
  readonly template?: string;
  readonly timeoutS: number;
  /** For how long an ordinary test is repeated until it passes, after the start and after healing. */
  readonly recoveryS: number;
  /** The exit codes that no fault excuses. */
  readonly violationCodes?: readonly number[];
  /** A regular expression for the lines of output that fail the command, whatever its exit code and the faults. */
  readonly violationPattern?: string;
}

export const isDriver = ({ kind }: TestCommand): boolean => kind.endsWith('_driver');

/** Such a command may destroy data, so nothing runs after it. */
export const isFinal = ({ kind }: TestCommand): boolean => kind === 'eventually' || kind === 'finally';

export interface TestSuite {
  readonly commands: readonly TestCommand[];
  /** Whether a program signals the end of the set-up. */
  readonly setupSignal: 'required' | 'possible' | 'none';
  /** Whether tests can reach other services through files. */
  readonly sharesVolume: boolean;
  /** What the project expects and does not get from Clew, as sentences. */
  readonly warnings?: readonly string[];
}

/**
 * A run has one template, one of its `first` commands, either one singleton or the other drivers, and one final command.
 * Consecutive seeds go through all combinations.
 */
export function commandsOfRun({ commands }: TestSuite, seed: number): readonly TestCommand[] {
  const templates = Map.groupBy(
    commands.filter(({ kind }) => kind !== 'ordinary'),
    ({ template }) => template,
  );
  const variants = [...templates.values()].flatMap((all) => {
    const ofKind = (...kinds: readonly TestCommand['kind'][]) => all.filter(({ kind }) => kinds.includes(kind));
    const orNone = (choices: readonly TestCommand[][]) => (choices.length === 0 ? [[]] : choices);
    const firsts = ofKind('first').map((one) => [one]);
    const drivers = [ofKind('parallel_driver', 'serial_driver'), ...ofKind('singleton_driver').map((one) => [one])];
    return orNone(drivers.filter(({ length }) => length > 0)).flatMap((chosen) =>
      orNone(firsts).map((first) => [...first, ...chosen, ...ofKind('anytime', 'eventually', 'finally')]),
    );
  });
  const [round, index] = [Math.floor(seed / variants.length), seed % variants.length];
  const variant = variants[index] ?? [];
  const finals = variant.filter(isFinal);
  const final = finals[(round + index) % finals.length];
  return [
    ...commands.filter(({ kind }) => kind === 'ordinary'),
    ...variant.filter((one) => one === final || !isFinal(one)),
  ];
}
