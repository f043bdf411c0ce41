/** A compose project as the simulator runs it: plain data, with its images and mounts resolved. */

import type { Doubt } from '../../../cluster/cluster.ts';
import type { ComposeProject } from '../../../definitions/server.ts';
import type { ImageDirectory, ImageNode } from '../../../cluster/images/tree.ts';
import type { Service } from '../../../cluster/servers/compose/project.ts';
import type { ContainerSettings } from '../../os/container.ts';

export interface VolumeSpec {
  /** `shared`: several containers have it, and one may write. A `tmpfs` is empty at each start. */
  readonly kind: 'own' | 'shared' | 'tmpfs';
  readonly files: ImageNode;
}

export interface MountSpec {
  readonly target: string;
  /** The key of the volume, and the names that lead to the mounted part of it. */
  readonly volume: string;
  readonly names: readonly string[];
  readonly isReadOnly: boolean;
}

export interface HealthCheck {
  readonly argv: readonly string[];
  readonly timeoutUs: number;
  readonly intervalUs: number;
  /** Replaces `intervalUs` during the start period. */
  readonly startIntervalUs: number;
  readonly startPeriodUs: number;
  /** After this time Docker would call the container unhealthy. */
  readonly withinUs: number;
}

export interface ContainerSpec extends ContainerSettings {
  readonly name: string;
  readonly aliases: readonly string[];
  /** The aliases under which it finds only some of their containers. */
  readonly scopedNames: ReadonlyMap<string, readonly string[]>;
  /** `name:address`. */
  readonly extraHosts: readonly string[];
  readonly root: ImageDirectory;
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly directory: string;
  /** Outer ones come first. */
  readonly mounts: readonly MountSpec[];
  readonly health: HealthCheck | null;
  /** Its first start is cached, so no temporary server can pass an early health check. */
  readonly checksEarly?: boolean;
  readonly isOptionalJob: boolean;
  readonly stopSignal: number;
  readonly service: Service;
}

export interface ProjectSpec {
  readonly containers: readonly ContainerSpec[];
  readonly volumes: ReadonlyMap<string, VolumeSpec>;
  /** Of each image, bind mount and service. */
  readonly digests: Readonly<Record<string, string>>;
  readonly doubts: readonly Doubt[];
  /** Files from cached first starts hold times up to this one. */
  readonly startsAtUs: number;
}

/** `loadContainers` fills it before a simulation is made. */
export const loadedProjects = new WeakMap<ComposeProject, ProjectSpec>();
