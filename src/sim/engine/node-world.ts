/** What a simulated protocol node needs from the cluster that contains it. */

import type { CreateProtocol, DiskImage, Json, NodeId, Request, Response } from '../../definitions/protocol.ts';
import type { NodeEvent } from '../../cluster/cluster.ts';
import type { Prng } from '../../core/prng.ts';
import type { RollingHash } from './hash.ts';
import type { SimulatorOptions } from './knobs.ts';
import type { MessageCheck } from './output-checks.ts';
import type { Timeline } from './timeline.ts';

export interface NodeWorld {
  readonly rng: Prng;
  readonly knobs: SimulatorOptions;
  /** Whether the trace has every event, messages and syncs included. */
  readonly full: boolean;
  /** Makes a message immutable when it is sent. */
  readonly freeze: <T>(value: T) => T;
  readonly timeline: Timeline;
  readonly hash: RollingHash;
  readonly create: CreateProtocol;
  readonly settings: Readonly<Record<string, Json>>;
  readonly ids: readonly NodeId[];
  /** The kinds of messages that nodes have sent while they had unsynced writes. */
  readonly early: Set<string>;
  readonly messages: MessageCheck;
  /** Puts a message on the network. */
  transmit(from: number, to: NodeId, message: Json): void;
  emit(node: NodeId, kind: NodeEvent['kind'], name: string, detail?: Json, subject?: NodeEvent['subject']): void;
  /** Called after a handler of the node has returned. */
  happened(node: NodeId, state: object | null, disk: DiskImage): void;
  onRequest(node: NodeId, request: Request): void;
  answered(node: NodeId, request: Request, response: Response): void;
}
