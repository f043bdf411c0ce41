/** Records a crash, and derives its class from that record. */

import type { Crash } from '../../../checkers/crashes.ts';
import type { NodeEvent } from '../../cluster/cluster.ts';
import { wordsOf } from '../../cluster/node-log.ts';
import { causeOfFailure, causeOfMessage } from '../../core/cause.ts';
import { describeFailure, type ProgramFailure } from '../../core/crash-output.ts';
import { subclassOfOutput } from '../../core/first-error.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { earlierProgramFailure } from '../../store/earlier-sentences.ts';

export function crashOf(event: NodeEvent, atMs: number): Crash {
  const { node, name, output, subclass, isStarting, subject } = event;
  const program = output && { problem: name, output };
  return { node, atMs, message: wordsOf(event), ...omitUndefined({ program, subclass, isStarting, subject }) };
}

/** The class of a crash, without its checker and subclass. */
export function crashKind({ message, program }: Pick<Crash, 'message' | 'program'>): string {
  const failure = program ?? earlierProgramFailure(message);
  return failure === null ? causeOfMessage(message) : causeOfFailure(failure);
}

/** Releases up to 0.10 named a fault or an abort by its last lines. Those up to 0.7 parsed the message, and knew no places in Rust and Python. */
function earlierFailure({ problem, output: { native, ...output } }: ProgramFailure): ProgramFailure | null {
  if (native !== undefined) return { problem, output };
  const { exception: _, ...withoutPlace } = output;
  return earlierProgramFailure(describeFailure({ problem, output: withoutPlace }));
}

/** The class that an earlier release gave this crash, which `accept` and stored schedules may name. Undefined if it is the same. */
export function earlierCrashClass({ program, subclass }: Pick<Crash, 'program' | 'subclass'>) {
  if (program === undefined) return undefined;
  const earlier = earlierFailure(program);
  if (earlier === null) return undefined;
  const isFromLog = subclass === subclassOfOutput(program.output);
  const ofLog = subclassOfOutput({ ...earlier.output, ...omitUndefined({ loggedError: program.output.loggedError }) });
  const named = { kind: causeOfFailure(earlier), ...omitUndefined({ subclass: isFromLog ? ofLog : subclass }) };
  return named.kind === causeOfFailure(program) && named.subclass === subclass ? undefined : named;
}
