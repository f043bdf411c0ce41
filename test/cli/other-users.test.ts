/**
 * The ports of `clew ui` and of gdb. `debug.test.ts` has that of the inspector. These tests need root, which the quick ones lack.
 * @module-tag long
 */

import { once } from 'node:events';
import { connect } from 'node:net';
import { describe, expect, it } from 'vitest';
import { serveStore } from '../../src/cli/ui/serve.ts';
import { Connection } from '../../src/sim/linux/debug/connection.ts';
import { answerToOtherUser, canBeOtherUser } from '../other-user.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const store = temporaryFolder('other-users');

describe.runIf(canBeOtherUser)('another user of the machine', () => {
  it('gets no page of the store', async () => {
    const { address, end } = await serveStore(store, 0);
    const answer = await answerToOtherUser(new URL(address).host, 'GET / HTTP/1.0\r\n\r\n');
    const { status } = await fetch(address);
    end();
    expect([answer, status]).toEqual(['', 200]);
  });

  it("can't take the place of gdb", async () => {
    const connection = await Connection.listen(0);
    expect(await answerToOtherUser(`127.0.0.1:${connection.port}`, '$?#3f')).toBe('');
    const own = connect(connection.port, '127.0.0.1');
    own.write('$?#3f');
    expect(String(await once(own, 'data'))).toBe('+');
    own.destroy();
    connection.close();
  });
});
