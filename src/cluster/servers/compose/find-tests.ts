/** Finds the tests of a compose project: commands that labels name, and test templates in the layout of Antithesis. */

import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import { templateKinds, type TestCommand, type TestSuite } from '../../../definitions/test-suite.ts';
import { attempt, UsageError } from '../../../core/errors.ts';
import { omitUndefined } from '../../../core/omit-undefined.ts';
import { contentPath } from '../../images/store.ts';
import { childrenAt, nodeAt } from '../../images/tree.ts';
import { isWithin } from '../../../core/paths.ts';
import { commandOf, wordsOf } from './command.ts';
import { checkLabels, flagOf, labelOf } from './labels.ts';
import { isJob, parseMount, type Project } from './project.ts';
import { replicaNames } from './replicas.ts';
import { imageOf, type ProjectSource } from './source.ts';

const templatesFolder = '/opt/antithesis/test/v1';
const stopFaultsVariable = 'ANTITHESIS_STOP_FAULTS';
/** Helpers may be in a folder of the template, and links may form a cycle. */
const searchDepth = 3;
const defaults = { timeoutS: 120, recoveryS: 30 };

function commonFields(project: Project, service: string) {
  if (replicaNames(project, service).length !== 1)
    throw new UsageError(`the service ${service} has tests and replicas: give the tests a service of their own`);
  return {
    service,
    timeoutS: Number(labelOf(project, service, 'clew.timeout') ?? defaults.timeoutS),
    recoveryS: Number(labelOf(project, service, 'clew.recovery') ?? defaults.recoveryS),
    ...omitUndefined({
      violationCodes: labelOf(project, service, 'clew.violation-codes')?.split(',').map(Number),
      violationPattern: labelOf(project, service, 'clew.violation-pattern'),
    }),
  };
}

/** The templates' commands in the service's image and bind mounts. */
async function templatesOf(source: ProjectSource, service: string) {
  const { root, config } = await imageOf(source, service);
  const own = source.project.services[service] ?? {};
  const binds = (own.volumes ?? [])
    .map(parseMount)
    .filter(({ type }) => type === 'bind')
    .toSorted((a, b) => b.target.length - a.target.length);
  const boundPath = (path: string): string | undefined => {
    const above = binds.find(({ target }) => isWithin(path, target));
    return above && join(above.source ?? '', posix.relative(above.target, path));
  };
  const namesIn = (folder: string): readonly string[] => {
    const bound = boundPath(folder);
    const names =
      bound === undefined ? (childrenAt(root, folder)?.keys() ?? []) : attempt(() => readdirSync(bound), []);
    const mountPoints = binds
      .filter(({ target }) => isWithin(target, folder))
      .map(({ target }) => posix.relative(folder, target).split('/')[0] ?? '');
    return [...new Set([...names, ...mountPoints])].filter(Boolean).toSorted();
  };
  const files = namesIn(templatesFolder).flatMap((template) =>
    namesIn(`${templatesFolder}/${template}`).flatMap((file) => {
      const kind = templateKinds.find((prefix) => file.startsWith(`${prefix}_`));
      return kind === undefined ? [] : [{ template, file, kind }];
    }),
  );
  const isIdle = /^(?:\S*(?:tini|dumb-init) (?:-- )?)?\S*(?:sleep \w+|tail -f \/dev\/null)$/.test(
    commandOf(own, config).join(' '),
  );
  const filesWith = (text: string, path = templatesFolder, depth = 0): readonly string[] => {
    const node = nodeAt(root, path);
    const file = boundPath(path) ?? (node?.kind === 'file' ? contentPath(node.digest) : '');
    if (attempt(() => statSync(file).isFile() && readFileSync(file).includes(text), false)) return [path];
    return depth < searchDepth ? namesIn(path).flatMap((name) => filesWith(text, `${path}/${name}`, depth + 1)) : [];
  };
  return { service, files, isIdle, filesWith };
}

const warningsOf = (stoppingFaults: readonly string[]): readonly string[] =>
  stoppingFaults
    .slice(0, 1)
    .map(
      (path) =>
        `${path} mentions ${stopFaultsVariable}, which Clew does not provide: faults go on, so a check of recovery may be a false alarm.`,
    );

/** An application's image often has its tests too. They then run only in the service that does nothing else. */
async function templateHosts(source: ProjectSource, services: readonly string[], areNamed: boolean) {
  const all = [];
  for (const service of services) all.push(await templatesOf(source, service));
  const lacking = all.find(({ files }) => files.length === 0);
  if (areNamed && lacking) throw new UsageError(`the service ${lacking.service} has no commands in ${templatesFolder}`);
  const groups = Map.groupBy(
    all.filter(({ files }) => files.length > 0),
    ({ files }) => JSON.stringify(files),
  );
  return [...groups.values()].flatMap((group) => {
    const hosts = areNamed || group.length === 1 ? group : group.filter(({ isIdle }) => isIdle);
    if (hosts.length > 0) return hosts;
    throw new UsageError(
      `${group.map(({ service }) => service).join(', ')} have the same test commands: give those that should run them the label "clew.test: ${templatesFolder}"`,
    );
  });
}

/** Whether the service can reach another one through files. */
function sharesVolume({ services }: Project, name: string): boolean {
  const mountsOf = (service: string) => (services[service]?.volumes ?? []).map(parseMount);
  const others = Object.keys(services).flatMap((other) => (other === name ? [] : mountsOf(other)));
  return mountsOf(name).some(({ source, read_only: isReadOnly }) =>
    others.some(
      (other) =>
        source !== undefined &&
        other.source !== undefined &&
        (isWithin(source, other.source) || isWithin(other.source, source)) &&
        !(isReadOnly === true && other.read_only === true),
    ),
  );
}

/** Throws a UsageError that says how to name a test, if there is none. */
export async function findTests(source: ProjectSource): Promise<TestSuite> {
  const { project } = source;
  checkLabels(project);
  const services = Object.keys(project.services).toSorted();
  const lineOf = (service: string) => labelOf(project, service, 'clew.test')?.trim() ?? '';
  const labelled = services.filter((service) => lineOf(service) !== '');
  const hosts = await (labelled.length > 0
    ? templateHosts(
        source,
        labelled.filter((service) => lineOf(service) === templatesFolder),
        true,
      )
    : templateHosts(
        source,
        services.filter((service) => !isJob(project, service)),
        false,
      ));
  const ordinary = labelled
    .filter((service) => lineOf(service) !== templatesFolder)
    .map((service): TestCommand => {
      const line = lineOf(service);
      // Some images have no shell.
      const argv = /^(?!exit\b)[\w./-]+(?: [\w ./:=,@-]*)?$/.test(line) ? wordsOf(line) : ['/bin/sh', '-c', line];
      return { ...commonFields(project, service), name: service, kind: 'ordinary', argv };
    });
  const ofTemplates = hosts.flatMap(({ service, files }) =>
    files.map(({ template, file, kind }): TestCommand => {
      const argv = [`${templatesFolder}/${template}/${file}`];
      return { ...commonFields(project, service), name: `${service}/${template}/${file}`, kind, template, argv };
    }),
  );
  const commands = [...ordinary, ...ofTemplates];
  if (commands.length === 0)
    throw new UsageError(
      `the compose project has no test command. Name one in a service that keeps running, as in "labels: { clew.test: pytest }", or put test templates into ${templatesFolder} (docs/guides/compose.md)`,
    );
  const signals = services.flatMap((service) => flagOf(project, service, 'clew.signals-setup') ?? []);
  const maySignal = hosts.some(({ service, isIdle }) => !isIdle || project.services[service]?.depends_on === undefined);
  return {
    commands,
    setupSignal: signals.includes(true) ? 'required' : signals.length === 0 && maySignal ? 'possible' : 'none',
    warnings: warningsOf(hosts.flatMap(({ filesWith }) => filesWith(stopFaultsVariable))),
    sharesVolume: commands.some(({ service }) => sharesVolume(project, service)),
  };
}
