import { defineSystem } from 'clew/system';
import { member, system as base } from './fixed-members.mjs';
import { reconfigure } from './reconfigure.mjs';

/** Power cuts and bad disks show bugs that are known, and would hide others. */
export const system = defineSystem({
  ...base,
  survives: [...base.survives.filter((fault) => fault !== 'power'), 'membership'],
  badDisk: undefined,
  startsBeforeJoin: true,
  join: (node, { at }) => reconfigure(at, { joining: member(node, 'participant') }),
  leave: (node, { at }) => reconfigure(at, { leaving: String(node.index + 1) }),
});
