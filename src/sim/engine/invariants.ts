/** Evaluates a system's invariants after every event. */

import type {
  ClusterState,
  DiskImage,
  Invariant,
  NodeId,
  Request,
  Response,
  ViolationReport,
} from '../../definitions/protocol.ts';
import { invariantError, messageOf } from '../../core/errors.ts';
import { validSubject, type ViolationSubject } from '../../history/violation-subject.ts';
import { checkResult } from '../../core/inputs/check.ts';
import { isInputError } from '../../core/inputs/place.ts';
import { isFailedAssertion } from '../../core/inputs/values.ts';

export interface InvariantChecks {
  /** Called before `node` handles a request. */
  onRequest(node: NodeId, request: Request): void;
  /** Called after a handler of `node` has returned. */
  happened(node: NodeId, inspected: object | null, disk: DiskImage): void;
  /** Called when `node` responds. The response is checked after the handler has returned. */
  answered(node: NodeId, request: Request, response: Response): void;
}

/** A change detector (`Invariant.changes`). Invariants may share one, which then runs once per event. */
interface Detector {
  readonly detect: (node: NodeId) => number;
  /** Its result for the current event, as a bit mask. */
  changed: number;
}

interface Watched {
  readonly name: string;
  readonly onRequest: (node: NodeId, request: Request) => void;
  readonly detector: Detector;
  readonly reads: number;
  readonly onEvent: (node: NodeId) => ViolationReport | string | null;
  readonly onReply: (node: NodeId, request: Request, response: Response) => ViolationReport | string | null;
}

interface Answer {
  readonly node: NodeId;
  readonly request: Request;
  readonly response: Response;
}

const never = (): null => null;
const ignored = (): void => undefined;
const everything = -1;
const always: Detector = { detect: () => everything, changed: everything };

const noInspect = `${invariantError}: it reads the state of nodes, but none has the method "inspect"`;

/**
 * Calls `onViolation` once for each violated invariant. An invariant that throws counts as violated. So does one that asks
 * for state which no node shows: it would take all nodes for down, and pass.
 */
export function invariantChecks(
  invariants: readonly Invariant[],
  state: ClusterState,
  onViolation: (node: NodeId, invariant: string, why: string, subject?: ViolationSubject) => void,
): InvariantChecks {
  // All invariants see one event before the next, so they share one inspection of the event's node.
  let current: NodeId | null = null;
  let inspected: object | null = null;
  let stored: DiskImage | null = null;
  /** Null once any node has shown its state: a node that has died in an event shows none either. */
  let withoutInspect: Set<NodeId> | null = new Set();
  let uselessReads = 0;
  const cachedState: ClusterState = {
    nodes: state.nodes,
    node(id) {
      if (withoutInspect?.size === state.nodes.length) uselessReads++;
      return id === current ? inspected : state.node(id);
    },
    disk: (id) => (id === current && stored !== null ? stored : state.disk(id)),
  };
  const detectors = new Map<unknown, Detector>();
  const detectorOf = ({ changes }: Invariant): Detector => {
    if (changes === undefined) return always;
    const detector = detectors.get(changes) ?? { detect: changes(cachedState), changed: 0 };
    detectors.set(changes, detector);
    return detector;
  };
  const allWatched = invariants.map((each): Watched => {
    const watching = each.watch(cachedState);
    return {
      name: each.name,
      detector: detectorOf(each),
      reads: each.reads ?? everything,
      onRequest: watching.onRequest?.bind(watching) ?? ignored,
      onEvent: watching.onEvent?.bind(watching) ?? never,
      onReply: watching.onReply?.bind(watching) ?? never,
    };
  });
  const allDetectors = [...detectors.values()];
  const onRequests = allWatched.filter(({ onRequest }) => onRequest !== ignored);
  let onEvents = allWatched.filter(({ onEvent }) => onEvent !== never);
  let onReplies = allWatched.filter(({ onReply }) => onReply !== never);
  let answers: Answer[] = [];

  const focusOn = (node: NodeId, itsState: object | null, disk: DiskImage): void => {
    current = node;
    inspected = itsState;
    stored = disk;
  };
  const broken = (each: Watched, node: NodeId, why: ViolationReport | string): void => {
    onEvents = onEvents.filter((other) => other !== each);
    onReplies = onReplies.filter((other) => other !== each);
    if (typeof why === 'object') onViolation(node, each.name, why.reason, validSubject(why));
    else onViolation(node, each.name, why);
  };
  /** Checks one invariant against a response or, without one, against an event at `node`. */
  const check = (each: Watched, node: NodeId, answer: Answer | null): void => {
    const readsBefore = uselessReads;
    let why: ViolationReport | string | null;
    try {
      why = answer === null ? each.onEvent(node) : each.onReply(node, answer.request, answer.response);
    } catch (thrown) {
      if (isInputError(thrown)) throw thrown;
      why = `${isFailedAssertion(thrown) ? 'an assertion failed' : invariantError}: ${messageOf(thrown)}`;
    }
    if (uselessReads > readsBefore) why ??= noInspect;
    if (why !== null) broken(each, node, why);
  };

  return {
    onRequest(node, request) {
      if (onRequests.length === 0) return;
      focusOn(node, state.node(node), state.disk(node));
      for (const each of onRequests) each.onRequest(node, request);
    },
    happened(node, itsState, disk) {
      if (itsState === null) withoutInspect?.add(node);
      else if (withoutInspect !== null) {
        checkResult('Protocol', 'inspect', itsState, { subject: 'the protocol' });
        withoutInspect = null;
      }
      focusOn(node, itsState, disk);
      for (const detector of allDetectors) {
        const readsBefore = uselessReads;
        detector.changed = detector.detect(node);
        if (uselessReads > readsBefore)
          for (const each of onEvents) if (each.detector === detector) broken(each, node, noInspect);
      }
      for (const each of onEvents) if ((each.detector.changed & each.reads) !== 0) check(each, node, null);
      if (answers.length === 0) return;
      const given = answers;
      answers = [];
      for (const answer of given) {
        focusOn(answer.node, state.node(answer.node), state.disk(answer.node));
        for (const each of onReplies) check(each, answer.node, answer);
      }
    },
    answered(node, request, response) {
      if (onReplies.length > 0) answers.push({ node, request, response });
    },
  };
}
