/** The commands that have to give the right verdict on each machine with an engine. */

export const validRaft = 'test raft --nodes 3 --time-limit 15';
export const plantedBug = 'test raft --nodes 3 --mutant stale-read --fail-fast --runs 3';
export const composeTest = (file: string): string => `test ${file} --faults pause --time-limit 5`;

export const shellImage = 'clew-test-machines:1';

/** Makes that image without a registry or a builder. */
export const importShellImage = `(cd "$(mktemp -d)" && mkdir bin && cp /bin/busybox bin &&
  for name in sh cp mkdir httpd wget sleep cat; do ln -s busybox bin/$name; done &&
  tar -c bin | docker import - ${shellImage} && rm -r "$PWD")`;
