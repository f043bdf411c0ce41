/** Lists the nodes whose reads another node serves, as when every client calls the first node. Their copies are never compared. */

import { useCheck, type Check } from '../../../../checkers/checks.ts';
import type { NodeId } from '../../../definitions/protocol.ts';
import type { DowntimeReads } from '../../watch/downtime-reads.ts';

const reason =
  'reads succeeded while the node was down, so they did not show its own copy; call node.host, or add a method "final" that does';

export const nodeChecks = (nodes: readonly NodeId[], reads: DowntimeReads): readonly Check[] =>
  nodes.flatMap((node) => {
    const isElsewhere = reads.isServedElsewhere(node);
    return isElsewhere === null ? [] : useCheck('node', node, isElsewhere ? reason : null);
  });
