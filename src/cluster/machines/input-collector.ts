/** Collects the inputs that protocol hosts print, and the calls of their clients, in the control node's memory. */

import type { NodeId, Response } from '../../../systems/protocol.ts';
import { attempt } from '../../core/errors.ts';
import { realClock } from '../clock.ts';
import { NoAnswer, type NodeEvent } from '../cluster.ts';
import type { CallRecord, CutEntry, InputEntry } from '../input-log.ts';
import type { Status } from '../protocol-host/api.ts';
import { isInputBatch, type InputBatch } from '../protocol-host/recorder.ts';
import { startTimeout } from '../timeouts.ts';

/** About a million inputs. It bounds both the memory and the time of the re-execution. */
const charactersMax = 150e6;
const arrivesWithinMs = 10_000;

export function inputCollector(nodes: readonly NodeId[], limit = charactersMax) {
  const entries = new Map<NodeId, (InputEntry | CutEntry | NodeEvent)[]>(nodes.map((node) => [node, []]));
  const calls: CallRecord[] = [];
  const responses: number[] = [];
  /** How many inputs have arrived, by incarnation. */
  const counts = new Map<string, number>();
  let room = limit;
  let phase: 'running' | 'ending' | 'closed' = 'running';

  const cut = (node: NodeId, kind: CutEntry['kind']): void => {
    const own = entries.get(node) ?? [];
    own.push({ kind, at: own.findLast((entry) => entry.kind === 'input')?.at ?? 0 });
  };
  const add = (node: NodeId, { at, incarnation, first, records }: InputBatch): void => {
    if (first !== (counts.get(incarnation) ?? 0)) cut(node, 'gap');
    counts.set(incarnation, first + records.length);
    const isLate = phase === 'ending';
    for (const record of records)
      entries.get(node)?.push({ kind: 'input', at: at + record[1], incarnation, record, isLate });
  };

  return {
    log: { entries, calls, responses },
    /** Returns false for a line that has no inputs. */
    takeLine(node: NodeId, line: string): boolean {
      if (!isInputBatch(line)) return false;
      if (phase === 'closed') return true;
      // A kill may cut the last line short. None of its effects have left the process then.
      const batch = attempt<InputBatch | null>(() => JSON.parse(line) as InputBatch, null);
      if (batch !== null) add(node, batch);
      room -= line.length;
      if (room < 0) {
        phase = 'closed';
        for (const own of entries.values()) own.push({ kind: 'limit', at: realClock.now() });
      }
      return true;
    },
    onEvent: (event: NodeEvent): void => void entries.get(event.node)?.push(event),
    /** Records a request. `send` gets the number by which the host refers to it. */
    async call(
      about: Pick<CallRecord, 'client' | 'node' | 'request'>,
      send: (call?: number) => Promise<Response>,
    ): Promise<Response> {
      if (phase === 'closed') return send();
      const call: CallRecord = {
        ...about,
        sentAt: realClock.now(),
        responsesBefore: responses.length,
        respondedAt: null,
        isRefused: false,
      };
      const index = calls.push(call) - 1;
      try {
        const response = await send(index);
        call.respondedAt = realClock.now();
        responses.push(index);
        return response;
      } catch (thrown) {
        call.isRefused = thrown instanceof NoAnswer && !thrown.sent;
        throw thrown;
      }
    },
    /** Waits until all that the hosts have handled so far has arrived, and collects no inputs after that. */
    async close(statusOf: (node: NodeId) => Promise<Pick<Status, 'incarnation' | 'inputs'> | null>): Promise<void> {
      if (phase === 'closed') return;
      phase = 'ending';
      const hasExpired = startTimeout(realClock, arrivesWithinMs);
      const drain = async (node: NodeId): Promise<void> => {
        const status = await statusOf(node);
        const isBehind = (): boolean =>
          phase === 'ending' && status !== null && (counts.get(status.incarnation) ?? 0) < status.inputs;
        while (isBehind() && !hasExpired()) await realClock.sleep(5);
        if (isBehind()) cut(node, 'gap');
      };
      await Promise.all(nodes.map(drain));
      phase = 'closed';
    },
  };
}
