/** Merges a service with the configuration of its image, as Docker does. */

import { readFileSync } from 'node:fs';
import { constants } from 'node:os';
import type { Image } from '../../../cluster/images/load.ts';
import { contentPath } from '../../../cluster/images/store.ts';
import { nodeAt } from '../../../cluster/images/tree.ts';
import { commandOf } from '../../../cluster/servers/compose/command.ts';
import { scopedNames } from '../../../cluster/servers/compose/host-names.ts';
import {
  durationUs,
  identityOf,
  isOptionalJob,
  type Project,
  type Service,
} from '../../../cluster/servers/compose/project.ts';
import { UsageError } from '../../../core/errors.ts';
import { notSimulated } from './fields.ts';
import type { ContainerSpec, HealthCheck } from './spec.ts';

const defaultPath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
/** By their numbers in Linux. */
const resources =
  'cpu fsize data stack core rss nproc nofile memlock as locks sigpending msgqueue nice rtprio rttime'.split(' ');

function memoryBytesOf({ deploy, mem_limit: limit = deploy?.resources?.limits?.memory }: Service): number | null {
  const [, count, unit = 'b'] = /^([\d.]+) ?([kmg])?/.exec(String(limit).toLowerCase()) ?? [];
  return Math.round(Number(count) * 1024 ** 'bkmg'.indexOf(unit)) || null;
}

function userOf(name: string, service: Service, { root, config }: Image) {
  const tableOf = (path: string): readonly string[][] => {
    const node = nodeAt(root, path);
    const text = node?.kind === 'file' ? readFileSync(contentPath(node.digest), 'utf8') : '';
    return text.split('\n').map((line) => line.split(':'));
  };
  const tables = { user: tableOf('/etc/passwd'), group: tableOf('/etc/group') };
  const find = (kind: keyof typeof tables, wanted: string) => {
    const row = tables[kind].find(([rowName, , id]) => rowName === wanted || id === wanted) ?? [];
    const id = Number(row[2] ?? wanted);
    if (!Number.isInteger(id)) throw new UsageError(`the image of ${name} has no ${kind} "${wanted}"`);
    return { id, row };
  };
  const [user = '', group = ''] = (service.user ?? config.User ?? '').split(':');
  const { id: uid, row } = find('user', user || '0');
  const [userName = user, , , ownGroup = '0', , home = '/'] = row;
  const gid = find('group', group || ownGroup).id;
  const memberships =
    group === '' && userName !== '' ? tables.group.filter((one) => one[3]?.split(',').includes(userName)) : [];
  const added = (service.group_add ?? []).map((one) => find('group', String(one)).id);
  return { uid, gid, home, groups: [...new Set([gid, ...memberships.map(([, , id]) => Number(id)), ...added])] };
}

function healthOf({ healthcheck: own = {} }: Service, { config }: Image): HealthCheck | null {
  const {
    Test = [],
    Interval = 0,
    Timeout = 0,
    StartPeriod = 0,
    StartInterval = 0,
    Retries = 0,
  } = config.Healthcheck ?? {};
  const [form = 'NONE', ...words] = typeof own.test === 'string' ? ['CMD-SHELL', own.test] : (own.test ?? Test);
  if (form === 'NONE' || own.disable === true) return null;
  const intervalUs = durationUs(own.interval) || Interval / 1000 || 30e6;
  const startPeriodUs = durationUs(own.start_period) || StartPeriod / 1000;
  return {
    argv: form === 'CMD' ? words : ['/bin/sh', '-c', ...words],
    timeoutUs: durationUs(own.timeout) || Timeout / 1000 || 30e6,
    intervalUs,
    startIntervalUs: durationUs(own.start_interval) || StartInterval / 1000 || 5e6,
    startPeriodUs,
    withinUs: startPeriodUs + intervalUs * ((own.retries ?? Retries) || 3),
  };
}

function limitsOf(name: string, { ulimits = {} }: Service): ContainerSpec['limits'] {
  const limits = Object.entries(ulimits).map(([resource, limit]) => {
    if (!resources.includes(resource)) throw notSimulated(`services.${name}.ulimits.${resource}`);
    const { soft = 0, hard = 0 } = typeof limit === 'object' ? limit : { soft: limit, hard: limit };
    return [resources.indexOf(resource), [soft, hard]] as const;
  });
  return new Map(limits);
}

function signalOf(name = 'SIGTERM'): number {
  const signals: Readonly<Record<string, number>> = constants.signals;
  return signals[name] ?? signals[`SIG${name}`] ?? (Number(name) || constants.signals.SIGTERM);
}

/** All names under which Docker's name server knows the container. */
function aliasesOf(project: Project, projectName: string, name: string): readonly string[] {
  const { hostname, aliases } = identityOf(project, name);
  const names = [...aliases, hostname, `${projectName}-${name}`, `${projectName}-${name}-1`];
  const domains = Object.keys(project.services[name]?.networks ?? { default: null }).map(
    (key) => project.networks?.[key]?.name ?? `${projectName}_${key}`,
  );
  return names.flatMap((one) => [one, ...domains.map((domain) => `${one}.${domain}`)]).map((one) => one.toLowerCase());
}

function environmentOf(service: Service, { config }: Image, hostname: string, home: string): ContainerSpec['env'] {
  const variables = new Map(Object.entries({ PATH: defaultPath, HOSTNAME: hostname, HOME: home }));
  for (const [name = '', value = ''] of (config.Env ?? []).map((line) => line.split(/=(.*)/s)))
    variables.set(name, value);
  const own = (service['environment'] ?? {}) as Readonly<Record<string, string | number | null>>;
  for (const [name, value] of Object.entries(own)) {
    if (value === null) variables.delete(name);
    else variables.set(name, String(value));
  }
  // The runtime sets HOME even if the service removes it.
  return { ...Object.fromEntries(variables), HOME: variables.get('HOME') ?? home };
}

export function settingsOf(
  project: Project,
  projectName: string,
  name: string,
  image: Image,
): Omit<ContainerSpec, 'mounts'> {
  const service = project.services[name] ?? {};
  const { config, root } = image;
  const { hostname, extraHosts } = identityOf(project, name);
  if (extraHosts.some((line) => line.endsWith(':host-gateway')))
    throw notSimulated(`host-gateway in services.${name}.extra_hosts`);
  const { home, ...user } = userOf(name, service, image);
  const argv = commandOf(service, config);
  if (argv.length === 0) throw new UsageError(`neither the service ${name} nor its image has a command`);
  return {
    name,
    service,
    hostname,
    aliases: aliasesOf(project, projectName, name),
    scopedNames: scopedNames(project, name),
    extraHosts,
    root,
    argv,
    env: environmentOf(service, image, hostname, home),
    directory: (service.working_dir ?? config.WorkingDir ?? '') || '/',
    user,
    health: healthOf(service, image),
    isOptionalJob: isOptionalJob(project, name),
    hasInit: service['init'] === true,
    limits: limitsOf(name, service),
    memoryBytes: memoryBytesOf(service),
    stopSignal: signalOf(service.stop_signal ?? config.StopSignal),
  };
}
