/**
 * Flags for a JVM that a run restarts often. It compiles less, and has fewer threads that wake up without work, which is
 * what costs most in the simulator.
 */
export const quickStartFlags: readonly string[] = [
  // Java 8 lacks two of them.
  '-XX:+IgnoreUnrecognizedVMOptions',
  '-XX:TieredStopAtLevel=1',
  '-XX:CompileThresholdScaling=10',
  '-XX:-UseDynamicNumberOfCompilerThreads',
  '-XX:+UseSerialGC',
  '-XX:-UsePerfData',
];
