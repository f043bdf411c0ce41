import { globSync } from 'node:fs';

const project = import.meta.dirname;

export const archive = `${project}/classes.jsa`;
export const mainClass = 'org.apache.zookeeper.server.quorum.QuorumPeerMain';

/** The flags are those of the bundled definition. An archive fits only jars in the same order. */
export const javaOptions = [
  '-Xmx256m',
  '-XX:TieredStopAtLevel=1',
  '-XX:CompileThresholdScaling=10',
  '-XX:-UseDynamicNumberOfCompilerThreads',
  '-XX:+UseSerialGC',
  '-XX:-UsePerfData',
  '-cp',
  globSync(`${project}/lib/*.jar`).toSorted().join(':'),
];
