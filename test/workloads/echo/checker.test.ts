import { did } from '../../checkers/build.ts';
import { judges } from '../judges.ts';

judges('echo', {
  good: {
    'what was sent': [...did(0, 'echo', 'a', 'a'), ...did(1, 'echo', { b: [1] }, { b: [1] })],
    "Maelstrom's whole response": did(0, 'echo', 'a', { type: 'echo_ok', echo: 'a', msg_id: 1, in_reply_to: 1 }),
    'a value that looks like such a response': did(0, 'echo', { type: 'echo_ok' }, { type: 'echo_ok' }),
  },
  bad: {
    "something else in Maelstrom's response": {
      lines: did(0, 'echo', 'b', { type: 'echo_ok', echo: 'a', in_reply_to: 1 }),
      kind: 'changed',
      says: 'x: process 0 sent "b" and got "a" back',
      proof: [0],
    },
    'something else': {
      lines: [...did(0, 'echo', 'a', 'a'), ...did(1, 'echo', 'b', 'a')],
      kind: 'changed',
      says: 'x: process 1 sent "b" and got "a" back',
      proof: [2],
    },
  },
});
