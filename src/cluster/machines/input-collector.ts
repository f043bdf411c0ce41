/** Collects the inputs that protocol hosts print, and the calls of their clients, in the control node's memory. */

import type { NodeId, Response } from '../../definitions/protocol.ts';
import { attempt } from '../../core/errors.ts';
import { realClock } from '../clock.ts';
import { NoAnswer, type NodeEvent } from '../cluster.ts';
import type { CallRecord, CutEntry, InputEntry } from '../input-log.ts';
import type { Status } from '../protocol-host/api.ts';
import { senderOf } from '../protocol-host/process.ts';
import { isInputBatch, type InputBatch } from '../protocol-host/recorder.ts';
import { startTimeout } from '../timeouts.ts';
import { CompressedLines } from './compressed-lines.ts';

/** About ten million inputs. It bounds both the memory and the time of the re-execution. */
const bytesMax = 500e6;
/** An estimate of the memory for a `CallRecord` with its request. */
const callBytes = 300;
const arrivesWithinMs = 10_000;

/** A line of a node's record. `ending` marks the end of the run. */
type Stored = InputBatch | CutEntry | NodeEvent | { readonly kind: 'ending' };

function* entriesIn(lines: Iterable<string>): Generator<InputEntry | CutEntry | NodeEvent> {
  let isLate = false;
  for (const line of lines) {
    const stored = JSON.parse(line) as Stored;
    if (stored.kind === 'ending') isLate = true;
    else if (stored.kind === 'inputs') {
      const { at, incarnation, records } = stored;
      for (const record of records) yield { kind: 'input', at: at + record[1], incarnation, record, isLate };
    } else yield stored;
  }
}

/** Counts by message id. An incarnation numbers its messages from 0, so it needs only an array. */
function deliveryCounts() {
  const bySender = new Map<string, Uint16Array>();
  const numberOf = (id: string): number => Number(id.slice(id.lastIndexOf('.') + 1));
  return {
    of: (id: string): number => bySender.get(senderOf(id))?.[numberOf(id)] ?? 0,
    add(id: string): void {
      const [sender, number] = [senderOf(id), numberOf(id)];
      let counts = bySender.get(sender) ?? new Uint16Array();
      if (number >= counts.length) {
        const longer = new Uint16Array(2 * number + 1);
        longer.set(counts);
        bySender.set(sender, (counts = longer));
      }
      counts[number] = (counts[number] ?? 0) + 1;
    },
  };
}

/** `limit` is in bytes of memory. */
export function inputCollector(nodes: readonly NodeId[], limit = bytesMax) {
  const lines = new Map(nodes.map((node) => [node, new CompressedLines()]));
  const entries = new Map([...lines].map(([node, own]) => [node, { [Symbol.iterator]: () => entriesIn(own) }]));
  const deliveries = deliveryCounts();
  /** The time of each node's latest input. */
  const latest = new Map<NodeId, number>();
  const calls: CallRecord[] = [];
  const responses: number[] = [];
  /** How many inputs have arrived, by incarnation. */
  const counts = new Map<string, number>();
  let phase: 'running' | 'ending' | 'closed' = 'running';

  const store = (node: NodeId, stored: Stored): void => lines.get(node)?.push(JSON.stringify(stored));
  const markGap = (node: NodeId): void => store(node, { kind: 'gap', at: latest.get(node) ?? 0 });
  const add = (node: NodeId, line: string, { at, incarnation, first, records }: InputBatch): void => {
    if (first !== (counts.get(incarnation) ?? 0)) markGap(node);
    counts.set(incarnation, first + records.length);
    lines.get(node)?.push(line);
    for (const [input, monotonicMs] of records) {
      if (input.kind === 'message') deliveries.add(input.id);
      latest.set(node, at + monotonicMs);
    }
  };
  const usedBytes = (): number => [...lines.values()].reduce((sum, { bytes }) => sum + bytes, calls.length * callBytes);

  return {
    log: { entries, calls, responses, deliveries: deliveries.of, lastInputAt: () => Math.max(0, ...latest.values()) },
    /** Returns false for a line that has no inputs. */
    takeLine(node: NodeId, line: string): boolean {
      if (!isInputBatch(line)) return false;
      if (phase === 'closed') return true;
      // A kill may cut the last line short. None of its effects have left the process then.
      const batch = attempt<InputBatch | null>(() => JSON.parse(line) as InputBatch, null);
      if (batch !== null) add(node, line, batch);
      if (usedBytes() > limit) {
        phase = 'closed';
        for (const each of nodes) store(each, { kind: 'limit', at: realClock.now() });
      }
      return true;
    },
    onEvent: (event: NodeEvent): void => store(event.node, event),
    /** Records a request. `send` gets the number by which the host refers to it. */
    async call(
      { client, node, request }: Pick<CallRecord, 'client' | 'node' | 'request'>,
      send: (call?: number) => Promise<Response>,
    ): Promise<Response> {
      if (phase === 'closed') return send();
      const call: CallRecord = {
        client,
        node,
        request,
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
      for (const node of nodes) store(node, { kind: 'ending' });
      const hasExpired = startTimeout(realClock, arrivesWithinMs);
      const drain = async (node: NodeId): Promise<void> => {
        const status = await statusOf(node);
        const isBehind = (): boolean =>
          phase === 'ending' && status !== null && (counts.get(status.incarnation) ?? 0) < status.inputs;
        while (isBehind() && !hasExpired()) await realClock.sleep(5);
        if (isBehind()) markGap(node);
      };
      await Promise.all(nodes.map(drain));
      phase = 'closed';
    },
  };
}
