/** The started service on which calls are made one at a time. Runs of similar plans can share it, as in shrinking. */

import type { Cluster } from '../../../cluster/cluster.ts';
import type { Execution } from './calls.ts';

export class ReferenceInstance {
  cluster: Cluster | null = null;
  /** The nodes and settings that the cluster was started with. */
  configuration = '';
  /** The service keeps state that a restore of its databases leaves behind. */
  hasOtherState = false;
  /** By their configuration and calls. */
  readonly executions = new Map<string, Execution>();

  /** The next execution starts the service again. */
  async stop(): Promise<void> {
    const { cluster } = this;
    this.cluster = null;
    await cluster?.stop();
  }
}
