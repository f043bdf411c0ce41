import { defineSystem } from 'clew/system';
import { system as base } from './base.mjs';

export const member = ({ index, host }, role) => `server.${index + 1}=${host}:2888:3888:${role};2181`;

/** As the manual advises, a new server starts as an observer of the others, so that it can't elect a leader of its own. */
function configuration(node, isJoining) {
  const settings = base.files(node)['zoo.cfg'].replaceAll(/^(server\.\d+|clientPort)=.*\n/gm, '');
  const members = node.nodes.map((one) =>
    member(one, isJoining && one.name === node.name ? 'observer' : 'participant'),
  );
  return [settings, 'reconfigEnabled=true', 'standaloneEnabled=false', 'skipACL=yes', ...members].join('\n');
}

export const system = defineSystem({
  ...base,
  badDisk: { ...base.badDisk, withoutChecksums: [...base.badDisk.withoutChecksums, '*.cfg.*'], onRequest: false },
  files: (node) => ({
    ...base.files(node),
    'zoo.cfg': configuration(node, false),
    'join.cfg': configuration(node, true),
  }),
  run(node, _isRestart, joined) {
    const { command, cwd } = base.run(node);
    return { command: joined ? command.with(-1, `${node.directory}/join.cfg`) : command, cwd };
  },
});
