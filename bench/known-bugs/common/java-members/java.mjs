const project = import.meta.dirname;

export const archive = `${project}/classes.jsa`;

/** A campaign spends most of its time on restarts, so these favour a quick start. */
export const javaOptions = [
  '-Xmx256m',
  '-XX:TieredStopAtLevel=1',
  '-XX:+UseSerialGC',
  '-XX:-UsePerfData',
  '-XX:CompileThresholdScaling=10',
  `-Djava.library.path=${project}/lib`,
  '-Dorg.slf4j.simpleLogger.showShortLogName=true',
  '-Dorg.slf4j.simpleLogger.showThreadName=false',
  '-cp',
  `${project}/server.jar`,
];

export const serverCommand = (addresses) => [
  'java',
  `-XX:SharedArchiveFile=${archive}`,
  ...javaOptions,
  'Member',
  ...addresses,
];
