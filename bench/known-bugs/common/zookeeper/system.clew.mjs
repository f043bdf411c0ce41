import { defineSystem } from 'clew/system';
import { system as zookeeper } from './node_modules/clew/systems/servers/zookeeper.ts';
import { archive, javaOptions, mainClass } from './java.mjs';

/** Clew's own definition of ZooKeeper, with the installed jars, frequent snapshots and log files of 64 KiB. */
export const system = defineSystem({
  ...zookeeper,
  variations: {},
  files(node) {
    const files = zookeeper.files(node);
    return { ...files, 'zoo.cfg': `${files['zoo.cfg']}\nsnapCount=50\npreAllocSize=64\n` };
  },
  run: ({ directory }) => ({
    command: ['java', `-XX:SharedArchiveFile=${archive}`, ...javaOptions, mainClass, `${directory}/zoo.cfg`],
    cwd: '.',
  }),
});
