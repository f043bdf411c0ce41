/** `clew/fault`: a script that aims at a follower. */

import { faultScript } from 'clew/fault';

export const fault = faultScript({
  name: 'kill-a-follower',
  steps: [{ waitS: 1 }, { start: 'kill', at: 'follower', forS: 1 }, { waitS: 2 }],
});
