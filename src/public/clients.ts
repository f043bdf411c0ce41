/** `clew/clients`: typed clients of the bundled services, for workloads, scenarios and other programs. */

import '../core/require-node.mjs';

export { Refused } from '../definitions/server.ts';
export { Face, InDoubt, type Answer, type ServiceClient } from '../workloads/service-client.ts';
export * from '../workloads/bank/client.ts';
export * from '../workloads/barrier/client.ts';
export * from '../workloads/crdt/client.ts';
export * from '../workloads/holders/client.ts';
export * from '../workloads/sagas/client.ts';
export * from '../workloads/tasks/client.ts';
export * from '../workloads/watch/client.ts';
