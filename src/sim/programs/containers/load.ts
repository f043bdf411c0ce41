/** Turns the compose project of a definition into the containers that the simulator runs. */

import type { ComposeProject } from '../../../definitions/server.ts';
import { simulatedPlatform } from '../../../cluster/images/archive.ts';
import type { Image } from '../../../cluster/images/load.ts';
import { digestOfValue } from '../../../cluster/images/store.ts';
import { describeCommonChanges } from '../../../cluster/servers/compose/changes.ts';
import { checkLabels } from '../../../cluster/servers/compose/labels.ts';
import { isJob } from '../../../cluster/servers/compose/project.ts';
import { checkServices, replicaNames, splitReplicas } from '../../../cluster/servers/compose/replicas.ts';
import {
  announce,
  imageNameOf,
  imageOf,
  oncePerProcess,
  projectSource,
  type ProjectSource,
} from '../../../cluster/servers/compose/source.ts';
import { staleImages } from '../../../cluster/servers/compose/stale-images.ts';
import { UsageError } from '../../../core/errors.ts';
import { checkFields } from './fields.ts';
import { withFirstStarts } from './first-start.ts';
import { settingsOf } from './settings.ts';
import { loadedProjects, type ProjectSpec } from './spec.ts';
import { resolveVolumes } from './volumes.ts';
import { clientsName } from '../simulation.ts';

async function resolveProject(original: ProjectSource, module: string): Promise<ProjectSpec> {
  checkLabels(original.project);
  for (const notice of [...checkFields(original.project), ...describeCommonChanges(original.project)]) announce(notice);
  const names = Object.keys(original.project.services)
    .flatMap((name) => replicaNames(original.project, name))
    .toSorted();
  if (names.includes(clientsName))
    throw new UsageError(`the simulator needs the host name "${clientsName}": rename that service`);
  const project = splitReplicas(original.project, names);
  const source = { ...original, project };
  const images = new Map<string, Image>();
  for (const name of names) {
    const image = await imageOf(source, name);
    if (image.platform !== simulatedPlatform)
      throw new UsageError(
        `the image of ${name} is for ${image.platform}, and the simulator runs only ${simulatedPlatform}`,
      );
    images.set(name, image);
  }
  const { volumes, digests, mountsOf } = await resolveVolumes(source, images);
  const containers = [...images].map(([name, image]) => {
    const settings = settingsOf(project, source.name, name, image);
    const mounts = mountsOf(name);
    const { argv, env, directory, user, health, service } = settings;
    const targets = mounts.map(({ target, isReadOnly }) => [target, isReadOnly]);
    digests[`image ${imageNameOf(project, name)}`] = image.digest;
    digests[`service ${name}`] = digestOfValue([
      argv,
      env,
      directory,
      user,
      health && { argv: health.argv, timeoutUs: health.timeoutUs, withinUs: health.withinUs },
      targets,
      service['labels'],
      service.restart,
    ]);
    return { ...settings, mounts };
  });
  const writersOf = (key: string) =>
    containers.filter(
      ({ name, mounts }) =>
        !isJob(project, name) && mounts.some(({ volume, isReadOnly }) => volume === key && !isReadOnly),
    );
  const shared = [...volumes.keys()].filter((key) => writersOf(key).length > 1);
  if (shared.length > 0)
    announce(
      `faults of disks and power cuts don't reach these mounts once two services write to them: ${shared.join(', ')}`,
    );
  // An archive does not say when it was built.
  const doubts = process.env['CLEW_IMAGES'] ? [] : await staleImages(original, module);
  return { containers, volumes, digests, doubts, startsAtUs: 0 };
}

/** Call it before a simulation of the project is made. Throws a UsageError for what can't be simulated. */
export async function loadContainers(compose: ComposeProject, module: string): Promise<void> {
  if (loadedProjects.has(compose)) return;
  const source = await projectSource(module, compose.file);
  const nodes = [...compose.nodes, ...(compose.others ?? [])];
  const spec = await oncePerProcess(`${source.key} containers ${nodes.join()}`, async () => {
    checkServices(splitReplicas(source.project, nodes), nodes, compose.file);
    return withFirstStarts(await resolveProject(source, module), nodes, module);
  });
  loadedProjects.set(compose, spec);
}
