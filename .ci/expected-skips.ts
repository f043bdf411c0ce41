/** The tests that either suite of `.ci/run` may skip. Any other skip fails it. */

export interface Skip {
  readonly file: string;
  readonly name: string;
  readonly reason: string;
}

/** Vitest's JSON report has no reasons, and counts tests that a filter left out as skipped. */
export const skipsFile = (report: string): string => `${report}.skips`;

interface ExpectedSkip {
  /** Matches `FILE: FULL NAME: REASON`. */
  readonly pattern: RegExp;
  readonly why: string;
  /** GitHub's runners test as an ordinary user. */
  readonly onlyAs?: 'root' | 'user';
}

const expectedSkips: readonly ExpectedSkip[] = [
  { pattern: /: needs recorded histories: set CLEW_CORPUS/, why: "other people's histories are not in the repository" },
  {
    pattern: /^test\/docs\/command-lines.*: a command of the manual was only parsed: /,
    why: 'these commands of the manual are parsed, but not started',
  },
  {
    pattern: /^test\/docs\/command-lines.*: no docker cluster here/,
    why: 'the commands of the manual get no Docker engine, so that they pull no image',
  },
  {
    pattern:
      /^test\/docs\/command-lines.*: clew: .*(cassandra|galera|mariadb|mongo|kafka|nats|rabbitmq|zookeeper|valkey)/i,
    why: 'the gate does not install these servers',
  },
  {
    pattern: /^test\/netns\/.*MariaDB|^test\/compat\/.*: needs mariadbd$/,
    why: 'only the release suite installs MariaDB',
  },
  { pattern: /^test\/compat\/.*: needs postgresql-15\.18$/, why: 'this stored run replays only on PostgreSQL 15.18' },
  { pattern: /^test\/slow\/compose\/official/, why: 'official images are pulled only with CLEW_PULLS_IMAGES=1' },
  { pattern: /: pins a run, which another PRNG changes$/, why: 'the job other-prng changes every pinned run' },
  { pattern: /^test\/go\/posix.*: Node\.js has no locks$/, why: 'Node.js has no flock' },
  {
    pattern: /^test\/netns\/packets.*delayed by netem/,
    why: 'a kernel may lack netem; the same tests must run with NFQUEUE',
  },
  {
    pattern: /^test\/sim\/linux\/differential.*: needs (setxattr|bind\(udp, ADDRESS6)/,
    why: 'the real kernel may lack extended attributes or IPv6',
  },
  {
    pattern: /^test\/sim\/linux\/differential.*: needs (can_change_user|chroot|prctl\(PR_CAPBSET)/,
    why: 'these system calls need root',
    onlyAs: 'user',
  },
  { pattern: /^test\/docs\/command-lines.*only root can run tcpdump/, why: 'tcpdump needs root', onlyAs: 'user' },
  { pattern: /^test\/cli\/other-users/, why: 'only root can act as another user', onlyAs: 'user' },
  { pattern: /^test\/cli\/ui\/store-index.*read-only store/, why: 'root can write to any folder', onlyAs: 'root' },
  ...[
    /^test\/netns\/.*: the disk of a real server /,
    /^test\/docker\/compose-fields.*loses unsynced writes/,
    /^test\/docs\/command-lines.*can't do the fault (power|disk)/,
  ].map((pattern): ExpectedSkip => ({ pattern, why: 'loop devices need root', onlyAs: 'user' })),
  {
    pattern: /^test\/docker\/apart.*isolated network namespace/,
    why: "only root can enter the engine's network namespaces",
    onlyAs: 'user',
  },
];

/** Why this skip is expected; null if it is not. */
export function whyExpected({ file, name, reason }: Skip, isRoot: boolean): string | null {
  const user = isRoot ? 'root' : 'user';
  const line = `${file}: ${name}: ${reason}`;
  return expectedSkips.find(({ pattern, onlyAs = user }) => onlyAs === user && pattern.test(line))?.why ?? null;
}
