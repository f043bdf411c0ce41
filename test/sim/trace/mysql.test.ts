import { expect, test } from 'vitest';
import { CLIENT, packetOf } from '../../../src/sim/servers/mysql/protocol.ts';
import { Decoder, Protocols } from '../../../src/sim/trace/decoders.ts';

const packets = (first: number, ...payloads: readonly string[]): Buffer =>
  Buffer.concat(payloads.map((payload, i) => packetOf(first + i, Buffer.from(payload, 'latin1'))));
const column = (type: string): string => `\x03def\0\0\0\x01c\0\x0c\x2d\0\0\0\0\0${type}\0\0\0\0\0`;
const [long, text] = [column('\x03'), column('\xfd')];
const [ok, eof] = ['\0\0\0\x02\0\0\0', '\xfe\0\0\x02\0'];

/** A connection whose client has logged in with these capabilities. */
function loggedIn(capabilities = 0) {
  const protocols = new Protocols();
  const [requests, responses] = [new Decoder(protocols, 'requests'), new Decoder(protocols, 'responses')];
  const login = Buffer.alloc(40);
  login.writeInt32LE(CLIENT.PROTOCOL_41 | capabilities);
  const texts = [
    ...responses.read(packets(0, '\n8.4.0\0\x07\0\0\0saltsalt\0\xff\xff\x2d\x02\0\xff\xff')),
    ...requests.read(packetOf(1, login)),
    ...responses.read(packets(2, ok)),
  ];
  expect(texts).toEqual([]);
  return {
    send: (payload: string) => requests.read(packets(0, payload)),
    reply: (...payloads: readonly string[]) => responses.read(packets(1, ...payloads)),
    responses,
  };
}

test.each<[string, readonly string[]]>([
  ['(7, null); (8, b)', ['\x02', long, text, eof, '\x017\xfb', '\x018\x01b', eof]],
  ['no rows', ['\x01', long, eof, eof]],
  ['OK, 2 rows', ['\0\x02\0\x02\0\0\0']],
  ['OK, 1 row; OK', ['\0\x01\0\x0a\0\0\0', ok]],
  ['error Deadlock found', ['\xff\xbd\x04#40001Deadlock found']],
])('the response to a MySQL query is shown as "%s", however it is split', (expected, payloads) => {
  const { send, responses } = loggedIn();
  expect(send('\x03select *\n  from t')).toEqual(['select * from t']);
  expect([...packets(1, ...payloads)].flatMap((byte) => responses.read(Buffer.of(byte)))).toEqual([expected]);
});

test('a prepared statement shows its text and parameters at each execution', () => {
  const { send, reply } = loggedIn(CLIENT.DEPRECATE_EOF);
  const silent = [send('\x16select ?, ?'), reply('\0\x05\0\0\0\x02\0\x02\0\0\0\0', long, text, long, text)];
  expect(silent.flat()).toEqual([]);
  const execute = '\x17\x05\0\0\0\0\x01\0\0\0';
  expect(send(`${execute}\0\x01\x03\0\xfd\0\xfe\xff\xff\xff\x01a`)).toEqual(['select ?, ?; (-2, a)']);
  expect(reply('\x02', long, text, '\0\x08\x09\0\0\0', `\xfe${ok.slice(1)}`)).toEqual(['(9, null)']);
  expect(send(`${execute}\x01\0\x01b`)).toEqual(['select ?, ?; (null, b)']);
});

test('pings are not shown, and neither is encrypted traffic', () => {
  const { send, reply } = loggedIn(CLIENT.QUERY_ATTRIBUTES);
  expect([...send('\x0e'), ...reply(ok), ...send('\x03\0\x01commit'), ...reply(ok)]).toEqual(['commit', 'OK']);
  expect(loggedIn(CLIENT.SSL).send('\x03commit')).toEqual([]);
});
