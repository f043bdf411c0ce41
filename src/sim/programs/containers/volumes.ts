/** Resolves the volumes, bind mounts, secrets and configs of a project. The user's files are read once, and never written. */

import { readdirSync } from 'node:fs';
import { basename, join, posix, relative, resolve } from 'node:path';
import { importFolder } from '../../../cluster/images/folder.ts';
import type { Image } from '../../../cluster/images/load.ts';
import { contentPath, digestOfValue, storeBytes } from '../../../cluster/images/store.ts';
import { emptyDirectory, fixedAttributes, nodeAt, numberInodes, type ImageNode } from '../../../cluster/images/tree.ts';
import { parseMount, type Mount, type Project } from '../../../cluster/servers/compose/project.ts';
import type { ProjectSource } from '../../../cluster/servers/compose/source.ts';
import { checkCopied, realPathOf } from '../../../cluster/servers/mounts.ts';
import { attempt, messageOf, UsageError } from '../../../core/errors.ts';
import { isWithin } from '../../../core/paths.ts';
import { notSimulated } from './fields.ts';
import type { MountSpec, VolumeSpec } from './spec.ts';

/** One mount of one container. `source` is an absolute path for a bind mount, and otherwise a unique name. */
interface Use {
  readonly container: string;
  readonly source: string;
  readonly target: string;
  readonly isReadOnly?: boolean | undefined;
  readonly isTmpfs?: boolean;
  /** What the volume begins with. */
  readonly files?: ImageNode | undefined;
}

const modeOf = (mode: string | number): number => (typeof mode === 'string' ? Number.parseInt(mode, 8) : mode);

function tmpfsUse(
  container: string,
  target: string,
  options: Readonly<Record<string, string | number | undefined>>,
  covered?: ImageNode,
): Use {
  const { mode = covered?.mode ?? 0o1777, uid = 0, gid = 0 } = options;
  const other = Object.keys(options).find((name) => !/^(?:mode|uid|gid|size|rw|exec|nodev)$/.test(name));
  if (other !== undefined) throw notSimulated(`the option ${other} of the tmpfs of ${container}`);
  const files = { ...emptyDirectory(modeOf(mode)), uid: Number(uid), gid: Number(gid) };
  return { container, source: `${container}:${target}`, target, isTmpfs: true, files };
}

function fileUses(project: Project, folder: string, container: string, kind: 'secrets' | 'configs'): readonly Use[] {
  return (project.services[container]?.[kind] ?? []).map((reference) => {
    const {
      source,
      target = source,
      uid = 0,
      gid = 0,
      mode = 0o444,
    } = typeof reference === 'string' ? { source: reference } : reference;
    const { file, environment = '', content: inline } = project[kind]?.[source] ?? {};
    const content = inline ?? process.env[environment];
    const place = {
      container,
      target: posix.resolve(kind === 'secrets' ? '/run/secrets' : '/', target),
      isReadOnly: true,
    };
    if (file !== undefined) return { ...place, source: realPathOf(resolve(folder, file)) };
    if (content === undefined) throw new UsageError(`${kind}.${source} needs the variable ${environment}`);
    const bytes = Buffer.from(content);
    const attributes = { ...fixedAttributes(modeOf(mode)), uid: Number(uid), gid: Number(gid) };
    const files: ImageNode = { kind: 'file', ...attributes, size: bytes.length, digest: storeBytes(bytes) };
    return { ...place, source: `${container}:${place.target}`, files };
  });
}

function usesOf({ project, folder }: ProjectSource, container: string, { root, config }: Image): readonly Use[] {
  const { volumes = [], tmpfs = [] } = project.services[container] ?? {};
  const useOf = ({
    type,
    target,
    source = `${container}:${target}`,
    read_only: isReadOnly,
    ...options
  }: Mount): Use => {
    if (type === 'tmpfs') return tmpfsUse(container, target, { ...options.tmpfs }, nodeAt(root, target));
    if (type === 'bind') return { container, source: realPathOf(source), target, isReadOnly };
    return {
      container,
      source,
      target,
      isReadOnly,
      files: options.volume?.nocopy === true ? undefined : nodeAt(root, target),
    };
  };
  const all = [
    tmpfsUse(container, '/dev/shm', {}),
    ...Object.keys(config.Volumes ?? {}).map((target) => useOf({ type: 'volume', target })),
    ...volumes.map(parseMount).map(useOf),
    ...[tmpfs].flat().map((line) => {
      const [target = '', ...options] = line.split(/[:,]/);
      return tmpfsUse(
        container,
        target,
        Object.fromEntries(options.map((one) => one.split('=') as [string, string])),
        nodeAt(root, target),
      );
    }),
    ...fileUses(project, folder, container, 'secrets'),
    ...fileUses(project, folder, container, 'configs'),
  ].map((use) => ({ ...use, target: posix.resolve('/', use.target) }));
  const hidden = all.find(({ target }) => /^\/(?:proc|sys|dev|)(?:\/|$)/.test(target) && target !== '/dev/shm');
  if (hidden !== undefined) throw notSimulated(`the mount at ${hidden.target} of ${container}`);
  // The last mount at a path wins.
  return [...new Map(all.map((use) => [use.target, use])).values()].toSorted(
    (a, b) => a.target.length - b.target.length,
  );
}

const namesIn = (path: string): readonly string[] => attempt(() => readdirSync(path), []);

/** These change between a run and its replay, where a project mounts its own folder. */
function isVolatile(path: string): boolean {
  const name = basename(path);
  if (name !== 'store') return name === '.git' || name === 'clew-regressions';
  return namesIn(path).some((system) =>
    namesIn(join(path, system)).some((run) => /^(?:[a-z-]+-)?\d{8}T\d{6}/.test(run)),
  );
}

async function boundFiles(path: string, uses: readonly Use[]): Promise<ImageNode> {
  for (const { source } of uses) checkCopied(source, source, contentPath(''));
  const isLeftOut = (one: string): boolean => isVolatile(one) && !uses.some(({ source }) => isWithin(source, one));
  const found = await importFolder(path, isLeftOut).catch((thrown: unknown) => {
    throw new UsageError(`the compose project mounts ${path}, which can't be copied: ${messageOf(thrown)}`);
  });
  // Like the engine, create a folder for a path that does not exist.
  const files = found ?? emptyDirectory();
  for (const { source } of uses) nodeAt(files, relative(path, source), true);
  return files;
}

/** As Docker does, it copies the first image that has files at the mount point. */
function firstFiles(uses: readonly Use[]): ImageNode {
  const offered = uses.flatMap(({ files }) => files ?? []);
  return structuredClone(
    offered.find((one) => one.kind !== 'directory' || one.children.size > 0) ?? offered[0] ?? emptyDirectory(),
  );
}

/** `images` has each container's. */
export async function resolveVolumes(source: ProjectSource, images: ReadonlyMap<string, Image>) {
  const uses = [...images].flatMap(([container, image]) => usesOf(source, container, image));
  const paths = uses
    .map((use) => use.source)
    .filter((one) => one.startsWith('/'))
    .toSorted();
  // Folders inside of each other are one volume.
  const keyOf = (use: Use): string => paths.find((path) => isWithin(use.source, path)) ?? use.source;
  const volumes = new Map<string, VolumeSpec>();
  const digests: Record<string, string> = {};
  for (const [key, all] of Map.groupBy(uses, keyOf)) {
    const isBound = paths.includes(key);
    const files = numberInodes(isBound ? await boundFiles(key, all) : firstFiles(all));
    if (isBound) digests[`mount ${relative(source.folder, key) || '.'}`] = digestOfValue(files);
    const isShared =
      new Set(all.map(({ container }) => container)).size > 1 && all.some(({ isReadOnly }) => isReadOnly !== true);
    volumes.set(key, { kind: all[0]?.isTmpfs === true ? 'tmpfs' : isShared ? 'shared' : 'own', files });
  }
  const mountOf = (use: Use): MountSpec => ({
    target: use.target,
    volume: keyOf(use),
    names: use.source.slice(keyOf(use).length).split('/').filter(Boolean),
    isReadOnly: use.isReadOnly ?? false,
  });
  return {
    volumes,
    digests,
    mountsOf: (name: string) => uses.filter(({ container }) => container === name).map(mountOf),
  };
}
