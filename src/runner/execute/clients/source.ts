/** What the clients follow: a generator, together with how far it has got. */

import type { Operation } from '../../../history/operation.ts';
import type { Context, Generator, Step } from '../../../workloads/generator/generator.ts';
import { lift, nothing, type GeneratorLike } from '../../../workloads/generator/lift.ts';

export interface Source {
  /** Changes nothing, since the clients ask again for an operation that is not due yet. */
  next(context: Context): Step;
  /** The clients have begun the step's operation, or are waiting as it says. */
  take(step: Exclude<Step, { kind: 'done' }>): void;
  /** Gets the invocation and the completion of each of its calls. */
  update(context: Context, event: Operation): void;
}

export class GeneratorSource implements Source {
  protected generator: Generator;

  constructor(generator: GeneratorLike) {
    this.generator = lift(generator);
  }

  next(context: Context): Step {
    return this.generator.next(context);
  }

  take({ rest }: Exclude<Step, { kind: 'done' }>): void {
    this.generator = rest ?? nothing;
  }

  update(context: Context, event: Operation): void {
    this.generator = this.generator.update(context, event);
  }
}
