/** `clew/fault`: a command that reports a violation. */

import { commandFault, Violation } from 'clew/fault';

export const fault = commandFault({
  name: 'audit',
  description: 'always finds a corrupt page',
  shapes: ['one'],
  async start({ run }) {
    const output = await run(['echo', 'corrupt: page 7']);
    if (output.includes('corrupt')) throw new Violation('the audit has found a corrupt page');
  },
});
