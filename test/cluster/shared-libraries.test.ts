import { expect, test } from 'vitest';

import { isPartOfLibc, parseLdd } from '../../src/cluster/shared-libraries.ts';

test('a library is the file that ldd has found, and a loader is the path that the program names', () => {
  const text = [
    '\tlinux-vdso.so.1 (0x00007fac9e252000)',
    '\tlibm.so.6 => /lib/x86_64-linux-gnu/libm.so.6 (0x00007fac9df20000)',
    '\tlibuv.so.1 => /home/my name/bin/../lib/libuv.so.1 (0x00007fac9df30000)',
    '\tlibgone.so => not found',
    '\t/lib64/ld-linux-x86-64.so.2 (0x00007fac9e254000)',
    '\t/nix/store/abc/ld-linux-x86-64.so.2 => /lib64/ld-linux-x86-64.so.2 (0x00007f)',
    '\tnot a dynamic executable',
  ].join('\n');
  expect([...parseLdd(text)]).toEqual([
    ['libm.so.6', '/lib/x86_64-linux-gnu/libm.so.6'],
    ['libuv.so.1', '/home/my name/bin/../lib/libuv.so.1'],
    ['/lib64/ld-linux-x86-64.so.2', '/lib64/ld-linux-x86-64.so.2'],
    ['/nix/store/abc/ld-linux-x86-64.so.2', '/nix/store/abc/ld-linux-x86-64.so.2'],
  ]);
});

test('only the files of the C library count as part of it, and no library with a similar name', () => {
  const libc = ['libc.so.6', 'libm.so.6', 'libc.musl-x86_64.so.1', '/lib64/ld-linux-x86-64.so.2'];
  const others = ['libatomic.so.1', 'libcrypto.so.3', 'libcares.so.2', 'libstdc++.so.6'];
  expect([...libc, ...others].filter(isPartOfLibc)).toEqual(libc);
});
