/** The actions of simulated programs as steps of an explanation, with their source lines. */

import type { TraceRecord } from '../../src/store/run.ts';
import { truncateText } from '../format/truncate.ts';
import { duration, shorten } from '../format/values.ts';
import type { Action } from '../program/actions.ts';
import { informativeLines } from '../program/origins.ts';
import type { Candidate } from './evidence.ts';
import { labelOf } from './wording.ts';
import { fileOf } from '../program/files.ts';

const textMax = 60;
const detailMax = 400;
/** Other requests may have overtaken one that took longer. */
const lateNs = 20e6;

const quoted = (text: string): string => `“${truncateText(text, textMax)}”`;

function describeRequest({ text, other, origin, answer, arrivedNs }: Action): string {
  if (arrivedNs === null) return `sends ${quoted(text)} to ${other}, where it never arrives`;
  const request = `its ${quoted(text)} reaches ${other}${origin?.isAgain === true ? ' again' : ''}`;
  if (answer === null) return request;
  if (answer.isLost) return `${request}; the response is lost`;
  const tookNs = answer.ns - arrivedNs;
  return `${request}, which returns ${quoted(answer.text)}${tookNs > lateNs ? ` ${duration(tookNs)} later` : ''}`;
}

/** Whether a line of the program reads or changes data for a client. To sync a folder, a program opens it as `.`. */
export const isDataAccess = (action: Action): boolean =>
  action.client !== null &&
  action.origin?.lines[0] !== undefined &&
  action.event?.verb !== 'syncs' &&
  fileOf(action, 'reads') !== '.';

/** Only requests to other servers, file accesses and thread switches: calls and restarts have steps already. */
export function programSteps(actions: readonly Action[], records: readonly TraceRecord[]): readonly Candidate[] {
  const lineOf = informativeLines(records);
  return actions
    .filter(({ kind }) => kind === 'asks' || kind === 'touches')
    .map((action) => {
      const { kind, at, node, client, text, whole } = action;
      const line = lineOf(records[at.seq] ?? {});
      const source = [client, line?.at.split('/').at(-1)].filter(Boolean).join(', ');
      return {
        kind: 'step',
        seq: at.seq,
        // The order of arrival decides a race.
        ns: action.arrivedNs ?? at.ns,
        node,
        label: kind === 'asks' ? (/^[a-z]+/i.exec(text)?.[0] ?? 'sends') : labelOf(text),
        text: `${kind === 'asks' ? describeRequest(action) : text}${source && ` (${source})`}`,
        details: [shorten(whole, detailMax), ...(line === null ? [] : [`${line.at}: ${line.code}`])],
      };
    });
}
