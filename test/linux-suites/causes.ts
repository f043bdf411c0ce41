/** Why outside tests differ in the simulator without a refusal. A difference that is not listed fails the command. */

export interface Cause {
  /** Matches `SUITE TEST`. */
  readonly tests: RegExp;
  readonly cause: string;
}

export const causes: readonly Cause[] = [
  {
    tests: /^go:net TestMultiPathTCP$/,
    cause: 'There is no Multipath TCP. Go tries it for every listener, so it is not named.',
  },
  {
    tests: /^go:syscall Test(?:CloneTimeNamespace|PidFDClone3)$/,
    cause: 'There is no `clone3`. The C library tries it for every thread, so it is not named.',
  },
  {
    tests: /^python:test_threading .*test_can_interrupt_tight_loops$/,
    cause: 'Computing takes no virtual time, so no other thread runs during a long loop without system calls.',
  },
];
