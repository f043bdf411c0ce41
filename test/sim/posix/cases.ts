/**
 * What every runtime must get from the POSIX layer. A step is a call with its arguments, and `= result` if it has a result or
 * fails. Capital letters name descriptors. `steps.mjs` and `test/go/programs/posix` interpret the steps.
 */

const file = (path: string, text: string): string => `open T ${path} wc; write T ${text}; close T`;

/** 17 directories with long names, each inside the one before. The link `lN` leads to the one at depth N. */
const deepTree = Array.from({ length: 17 }, (_, depth) => {
  const path = `${depth === 0 ? '.' : `l${depth}`}/${'d'.repeat(250)}`;
  return `mkdir ${path}; symlink ${path} l${depth + 1}`;
}).join('; ');

export const cases: Readonly<Record<string, string>> = {
  '.. leads up from the target of a link': `mkdir a; mkdir a/b; ${file('x', 'outer')}; ${file('a/x', 'inner')};
    symlink a/b l; open A l/../x r; read A = inner; symlink l/../x m; open B m r; read B = inner`,
  '.. needs a directory before it': `${file('f', 'a')}; size none/../f = ENOENT; size f/../f = ENOTDIR; mkdir f/d = ENOTDIR`,
  'a trailing slash needs a directory': `${file('f', 'a')}; size f/ = ENOTDIR; unlink f/ = ENOTDIR; rename f g/ = ENOTDIR; mkdir d/; rmdir d/`,
  'links can dangle or loop': `symlink a a; open A a r = ELOOP; symlink f l; size l = ENOENT; open A l wcx = EEXIST;
    mkdir l = EEXIST; ${file('l', 'abc')}; size f = 3; readlink l = f; readlink f = EINVAL`,
  'a name has at most 255 bytes': `mkdir ${'n'.repeat(255)}; mkdir ${'n'.repeat(256)} = ENAMETOOLONG`,
  'a tree may be deeper than the longest path': `${deepTree}; ${file('l17/f', 'abc')}; size l17/f = 3; unlink l17/f;
    rmdir l16/${'d'.repeat(250)}`,
  'removal checks the type': `mkdir d; ${file('d/f', 'a')}; unlink d = EISDIR; rmdir d = ENOTEMPTY; rmdir d/f = ENOTDIR;
    unlink d/f; rmdir d; rmdir d = ENOENT; mkdir e.; rmdir e.`,
  'rename checks both ends': `mkdir d; mkdir d/e; mkdir empty; ${file('f', 'a')}; rename d d/e/g = EINVAL; rename d/e d = ENOTEMPTY;
    rename f empty = EISDIR; rename d f = ENOTDIR; rename empty d = ENOTEMPTY; rename d empty; rmdir empty/e`,
  'names do not cross file systems': `${file('f', 'a')}; rename f /dev/shm/clew-posix = EXDEV; link f /dev/shm/clew-posix = EXDEV`,
  'a file outlives its names': `${file('f', 'abc')}; link f g; link f g = EEXIST; rename f g; open A f r; unlink f; size g = 3;
    unlink g; read A = abc; mkdir d; link d e = EPERM`,
  'each open file has its offset': `open A f wc; open B f w; write A abc; write B x; pwrite B y 2; write B z; open C f r; read C = xzy; read C`,
  'O_APPEND overrides any offset': `${file('f', 'ab')}; open A f wa; write A c; pwrite A d 0; open B f r; read B = abcd; open C f wt; size f = 0`,
  'a descriptor keeps its access mode': `open A f wc; read A = EBADF; open B f r; write B a = EBADF; truncate B 1 = EINVAL;
    truncate A 5; size f = 5; sync B; close A; close A = EBADF`,
  'a directory can be synced but not read': 'mkdir d; open A d r; sync A; read A = EISDIR; open B d w = EISDIR',
  'flock belongs to the open file': `open A f wc; open B f r; flock A shared; flock B shared; flock A exclusive = EAGAIN;
    flock B exclusive; flock A shared = EAGAIN; close B; flock A exclusive`,
  'a port belongs to an address': `listen A 127.0.0.1; listen B 127.0.0.1 A = EADDRINUSE; listen B 0.0.0.0 A = EADDRINUSE;
    connect C 127.0.0.2 A = ECONNREFUSED; listen B 127.0.0.2 A; connect C 127.0.0.2 A`,
  'a closed listener frees its port':
    'listen A 127.0.0.1; hangup A; connect B 127.0.0.1 A = ECONNREFUSED; listen C 127.0.0.1 A',
  'data comes before the end of a stream': `listen L 127.0.0.1; connect A 127.0.0.1 L; accept B L; send A hello; hangup A;
    receive B = hello; receive B`,
  'a reset reaches the reader':
    'listen L 127.0.0.1; connect A 127.0.0.1 L; accept B L; reset A; receive B = ECONNRESET',
};
