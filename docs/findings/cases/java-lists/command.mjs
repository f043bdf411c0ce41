import { dirname, join } from 'node:path';

/** `library` is the name of a folder beside this one, with a pom.xml and a class `Server`. */
export const folderOf = (library) => join(dirname(import.meta.dirname), library);

/** A campaign spends most of its time on restarts. */
const quickStart = [
  '-Xmx256m',
  '-XX:TieredStopAtLevel=1',
  '-XX:+UseSerialGC',
  '-XX:-UsePerfData',
  '-XX:CompileThresholdScaling=10',
];

/** The command of one node. With `isTraining`, it archives its classes as it exits, for later starts. */
export function serverCommand(library, index, addresses, properties, isTraining = false) {
  const target = join(folderOf(library), 'target');
  return [
    'java',
    ...quickStart,
    `-XX:${isTraining ? 'ArchiveClassesAtExit' : 'SharedArchiveFile'}=${target}/classes.jsa`,
    '-Dorg.slf4j.simpleLogger.showShortLogName=true',
    '-Dorg.slf4j.simpleLogger.showThreadName=false',
    ...Object.entries(properties).map(([name, value]) => `-D${name}=${value}`),
    '-jar',
    `${target}/server.jar`,
    String(index),
    ...addresses,
  ];
}
