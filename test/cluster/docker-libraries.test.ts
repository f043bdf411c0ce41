import { describe, expect, test } from 'vitest';

import { parseLdd } from '../../src/cluster/docker/image.ts';

describe('the libraries of a program', () => {
  test('are the absolute paths that ldd prints, on either side of "=>"', () => {
    const text = [
      '\tlinux-vdso.so.1 (0x00007fac9e252000)',
      '\tlibm.so.6 => /lib/x86_64-linux-gnu/libm.so.6 (0x00007fac9df20000)',
      '\t/lib64/ld-linux-x86-64.so.2 (0x00007fac9e254000)',
      '\t/lib64/ld-linux-x86-64.so.2 => /nix/store/abc/ld-linux-x86-64.so.2 (0x00007f)',
      '\tnot a dynamic executable',
    ].join('\n');
    expect(parseLdd(text)).toEqual([
      '/lib/x86_64-linux-gnu/libm.so.6',
      '/lib64/ld-linux-x86-64.so.2',
      '/lib64/ld-linux-x86-64.so.2',
      '/nix/store/abc/ld-linux-x86-64.so.2',
    ]);
  });
});
