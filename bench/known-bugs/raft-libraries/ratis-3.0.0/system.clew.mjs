import { defineSystem } from 'clew/system';
import { serverCommand } from './java.mjs';
import { transfer } from './lists.mjs';
import { addressArguments, listsWithMembers, snapshot } from './members.mjs';

export const system = defineSystem({
  ...listsWithMembers,
  name: 'ratis',
  answersWithinS: 2,
  recoversWithinS: 30,
  run: (node, _isRestart, joined) => ({ command: serverCommand(addressArguments(node, joined)) }),
  faultCommands: { snapshot, transfer },
});
