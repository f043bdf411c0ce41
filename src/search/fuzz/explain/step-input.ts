/** Describes the event that a node handled in a step, for the record of `clew explain`. */

import { bodyOf, type NodeStep } from '../../../../reports/explanation/graph.ts';
import { truncateText } from '../../../../reports/format/truncate.ts';
import { shorten } from '../../../../reports/format/values.ts';
import { describeOrigin } from '../../../../reports/program/origins.ts';
import { wholeText } from '../../../../reports/space-time/payloads.ts';
import type { TraceRecord } from '../../../store/run.ts';

const textMax = 160;
/** The length limit for messages of programs, whose truncation keeps the values. */
const payloadMax = 100;

export function describeInput({ node, input, received }: NodeStep, records: readonly TraceRecord[]): string {
  const { kind = '', name = '' } = input ?? {};
  switch (kind) {
    case 'deliver': {
      const { brief = null, content = '', body = null, sent } = received ?? {};
      const payload = wholeText(body);
      const text = payload === null ? shorten(brief ?? content, textMax) : truncateText(payload, payloadMax);
      const origin = records[sent?.seq ?? -1]?.origin;
      const place = origin === undefined ? '' : describeOrigin(origin);
      return `${node} receives from ${name}: ${text}${place && `  (${place})`}`;
    }
    case 'request': {
      const payload = wholeText(bodyOf(input));
      const what = payload === null ? '' : `: ${truncateText(payload, payloadMax)}`;
      return `${node} receives a request from ${name.replace('process ', 'p')}${what}`;
    }
    case 'timer':
      return `${node} handles its timer ${name}`;
    case 'start':
      return `${node} starts`;
    case 'sync':
      return `${node} continues after a sync`;
    default:
      return `${node} acts`;
  }
}
