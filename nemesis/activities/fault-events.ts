/** Reports faults at the moment when they reach the cluster, whichever kind of fault or scenario has caused them. */

import type { Edge, FaultControl } from '../../src/cluster/faults.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';

export type FaultEvent =
  | { readonly kind: 'kill' | 'pause' | 'resume' | 'request' | 'response'; readonly node: NodeId }
  /** All edges that are cut, or clogged, from now on. */
  | { readonly kind: 'cut' | 'clog'; readonly edges: readonly Edge[] }
  | { readonly kind: 'disk'; readonly node: NodeId; readonly isStalled: boolean };

export type FaultListener = (event: FaultEvent) => void;

/** Listeners are called just before the fault. The cluster's own promises are returned, so that runs are unchanged. */
export function withFaultEvents(control: FaultControl, listeners: readonly FaultListener[]): FaultControl {
  const { kill, shutDown, pause, resume, cut, clog, disk, ask } = control;
  const emit: FaultListener = (event) => {
    for (const listener of listeners) listener(event);
  };
  const reporting =
    <Args extends unknown[]>(
      inject: (...args: Args) => Promise<void>,
      eventOf: (...args: NoInfer<Args>) => FaultEvent,
    ) =>
    (...args: Args): Promise<void> => {
      emit(eventOf(...args));
      return inject(...args);
    };
  return {
    ...control,
    kill: reporting(kill, (node) => ({ kind: 'kill', node })),
    pause: reporting(pause, (node) => ({ kind: 'pause', node })),
    resume: reporting(resume, (node) => ({ kind: 'resume', node })),
    cut: reporting(cut, (edges) => ({ kind: 'cut', edges })),
    ...(shutDown && { shutDown: reporting(shutDown, (node, _graceMs) => ({ kind: 'kill', node })) }),
    ...(clog && { clog: reporting(clog, (edges) => ({ kind: 'clog', edges })) }),
    ...(disk && {
      disk: reporting(disk, (node, all) => ({
        kind: 'disk',
        node,
        isStalled: all.some(({ kind }) => kind === 'stall'),
      })),
    }),
    ...(ask && {
      ask(node, request) {
        emit({ kind: 'request', node });
        const response = ask(node, request);
        const onEnd = (): void => emit({ kind: 'response', node });
        response.then(onEnd, onEnd);
        return response;
      },
    }),
  };
}
