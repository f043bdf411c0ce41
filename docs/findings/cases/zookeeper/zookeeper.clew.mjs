import { defineSystem } from '../../../../src/definitions/define.ts';
import { system as bundled } from '../../../../systems/servers/zookeeper.ts';

const java = ['java', '-Xmx256m', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-cp', 'target/dependency/*'];

/** The bundled definition with more snapshots, and the jars that any of the scripts has installed. */
export const system = defineSystem({
  ...bundled,
  variations: {},
  files(node) {
    const files = bundled.files(node);
    return { ...files, 'zoo.cfg': `${files['zoo.cfg']}\nsnapCount=50\npreAllocSize=64\n` };
  },
  run: ({ directory }) => ({
    command: [...java, 'org.apache.zookeeper.server.quorum.QuorumPeerMain', `${directory}/zoo.cfg`],
    cwd: '.',
  }),
});
