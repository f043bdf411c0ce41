/** Which fields of a compose project the simulator applies. Any field that is not listed here is refused. */

import { isEmpty } from '../../../cluster/servers/compose/changes.ts';
import type { Project } from '../../../cluster/servers/compose/project.ts';
import { UsageError } from '../../../core/errors.ts';
import { isObject } from '../../../core/json.ts';

/** `unneeded`: the field affects only the real machine, and Clew prints a notice. A pattern lists the values that work. `*` is any name. */
type Support = true | 'unneeded' | RegExp | { readonly [field: string]: Support };

const all = (support: Support, names: string) => Object.fromEntries(names.split(' ').map((name) => [name, support]));

const mountedFile = all(true, 'source target uid gid mode');

const service: Support = {
  ...all(true, 'image build pull_policy platform profiles labels annotations expose attach'),
  ...all(
    true,
    'command entrypoint environment env_file user group_add working_dir init stdin_open ulimits stop_signal stop_grace_period',
  ),
  ...all(true, 'hostname container_name links extra_hosts depends_on healthcheck restart scale tmpfs read_only'),
  ...all('unneeded', 'ports logging develop shm_size oom_score_adj'),
  ...all('unneeded', 'mem_limit mem_reservation memswap_limit cpus cpu_shares cpuset'),
  networks: { '*': { aliases: true } },
  deploy: {
    replicas: true,
    mode: /^replicated$/,
    restart_policy: { condition: true, max_attempts: true, ...all('unneeded', 'delay window') },
    resources: { '*': all('unneeded', 'cpus memory') },
  },
  volumes: {
    ...all(true, 'source target read_only consistency'),
    type: /^(?:bind|volume|tmpfs)$/,
    bind: all(true, 'create_host_path selinux'),
    volume: { nocopy: true },
    tmpfs: { size: 'unneeded', mode: true },
  },
  secrets: mountedFile,
  configs: mountedFile,
};

const fileSource = { '*': all(true, 'name file content environment') };

const supported: Support = {
  name: true,
  version: true,
  services: { '*': service },
  networks: { '*': { ...all(true, 'name internal labels attachable'), driver: /^bridge$/ } },
  volumes: { '*': { ...all(true, 'name labels external'), driver: /^local$/ } },
  secrets: fileSource,
  configs: fileSource,
};

function* problemsIn(
  value: unknown,
  support: Support | undefined,
  path: readonly string[],
): Generator<{ path: string; isRefused: boolean }> {
  if (support === true || isEmpty(value)) return;
  if (typeof support !== 'object') yield { path: path.join('.'), isRefused: support === undefined };
  else if (support instanceof RegExp) {
    if (!support.test(String(value))) yield { path: `${path.join('.')}: ${String(value)}`, isRefused: true };
  } else if (Array.isArray(value)) for (const item of value) yield* problemsIn(item, support, path);
  else if (isObject(value)) {
    for (const [field, part] of Object.entries(value))
      if ('*' in support || !field.startsWith('x-'))
        yield* problemsIn(part, support['*'] ?? support[field], [...path, field]);
  }
}

export const notSimulated = (what: string): UsageError =>
  new UsageError(
    `the simulator does not support ${what}: leave that out in a compose file for tests, or use "test --cluster docker"`,
  );

/** Returns how the run differs from the project, as sentences. Throws a UsageError that names all unsupported fields. */
export function checkFields(project: Project): readonly string[] {
  const problems = [...problemsIn(project, supported, [])];
  const refused = problems.filter(({ isRefused }) => isRefused);
  const named = (some: typeof problems): string => [...new Set(some.map(({ path }) => path))].join(', ');
  if (refused.length > 0) throw notSimulated(named(refused));
  return problems.length === 0 ? [] : [`no effect in the simulator: ${named(problems)}`];
}
