/** Where a value is within a user's input, and how a mistake there is reported. */

import { UsageError } from '../errors.ts';
import { doubtAboutSeconds, isInSeconds } from './seconds.ts';
import { warnOnce } from './warnings.ts';

/** A value from the user's code does not have its type. */
export class InputError extends UsageError {
  readonly isInputError = true;
}

/** By a field, since a bundle or a simulated process has another copy of the class. */
export const isInputError = (thrown: unknown): thrown is InputError =>
  (thrown as Partial<InputError> | null | undefined)?.isInputError === true;

export interface InputOptions {
  /** What messages call the input: `the definition in store.ts`. */
  readonly subject: string;
  /** The class of refusals, where a release has thrown another than UsageError. */
  readonly errorClass?: new (message: string) => Error;
  /** Refuses each field that would get a warning. */
  readonly isStrict?: boolean;
  /** It is the export of a module, which any command may use. */
  readonly isExport?: boolean;
  /** A right value for a field of the outermost object, as code. */
  readonly examples?: Readonly<Record<string, string>>;
  /** Callbacks get its result in place of the settings. */
  readonly watchSettings?: (settings: object) => object;
  /** Gets the path of each callback, and returns a function that is called whenever that callback is. */
  readonly watchCallback?: (path: string) => () => void;
}

/**
 * What becomes of a wrong value. `usual` refuses it, unless JavaScript gives it a meaning that a program may
 * rely on, as with 1 for true. For `predicate`, see `Rules.predicates`.
 */
export type Severity = 'strict' | 'predicate' | 'usual' | 'lenient';

/** The step from a callback to its result. */
export const call = '()';

export class Place {
  readonly options: InputOptions;
  readonly severity: Severity;
  readonly #parent: Place | null;
  readonly #step: string | number;

  constructor(
    options: InputOptions,
    severity: Severity = 'usual',
    parent: Place | null = null,
    step: string | number = '',
  ) {
    this.options = options;
    this.severity = severity;
    this.#parent = parent;
    this.#step = step;
  }

  at(step: string | number, severity = this.severity): Place {
    return new Place(this.options, this.severity === 'lenient' ? 'lenient' : severity, this, step);
  }

  get isResult(): boolean {
    return this.#step === call;
  }

  get isInResult(): boolean {
    return this.isResult || this.#parent?.isInResult === true;
  }

  /** `invariants[0].watch().onEvent` */
  get path(): string {
    const before = this.#parent?.path ?? '';
    const step = this.#step;
    if (typeof step === 'number') return `${before}[${step}]`;
    // `defineSystem` moves the fields of a service there.
    if (before === 'promises') return step;
    return before === '' || step === call ? before + step : `${before}.${step}`;
  }

  /** The start of a sentence about the value: `"port" is`, `"run" returned`. */
  get clause(): string {
    if (this.isResult) return `"${this.#parent?.path ?? ''}" returned`;
    return this.path === '' ? 'it is' : `"${this.path}" is`;
  }

  /** A deadline that is a thousand times too late can't fail, so it is refused. Any other time only makes the run long. */
  doubtUnit(value: number): void {
    const doubt = doubtAboutSeconds(value);
    if (doubt === null || !isInSeconds(this.#step)) return;
    if (String(this.#step).endsWith('WithinS')) this.refuse(`"${this.path}" ${doubt}, or else ${value + 1}`);
    else warnOnce(`in ${this.options.subject}, "${this.path}" ${doubt}`, `${this.options.subject} ${this.path} unit`);
  }

  /** Throws, or only warns in a lenient place. */
  refuse(problem: string): void {
    if (this.severity === 'lenient') {
      this.warn(problem);
      return;
    }
    const { subject, errorClass = InputError, examples = {} } = this.options;
    const [field = ''] = this.path.split(/[.[(]/);
    const advice =
      Object.hasOwn(examples, field) && !/: write |\?/.test(problem) ? `: write "${field}: ${examples[field]}"` : '';
    throw new errorClass(`${subject} is wrong: ${problem}${advice}`);
  }

  /** Once for this place, in whichever item of a list. */
  warn(problem: string): void {
    const { subject, isStrict = false } = this.options;
    if (isStrict && this.severity !== 'lenient' && !this.isResult) this.refuse(problem);
    warnOnce(`in ${subject}, ${problem}`, `${subject} ${this.path.replaceAll(/\[\d+]/g, '')}`);
  }
}
