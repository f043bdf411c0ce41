/** The steps of a protocol's nodes that bear on a violation. */

import type { Finding } from '../../../checkers/finding.ts';
import type { Summary } from '../../run/summary.ts';
import { evidenceOf } from '../../sequence/evidence.ts';
import type { Candidate, Evidence } from '../evidence.ts';
import type { ExplainedRun, Symptom } from '../symptom.ts';
import { firstWords } from '../wording.ts';

export function protocolEvidence(
  run: ExplainedRun,
  summary: Summary,
  finding: Finding | null,
  symptom: Symptom,
): Evidence {
  const { steps, nodes } = evidenceOf(finding, summary, run);
  const optional = steps.map(({ ns, at, text }): Candidate => {
    const words = text.split(' ').slice(1);
    return {
      kind: 'step',
      ns,
      node: at?.node ?? null,
      label: words[0] ?? '',
      text: firstWords(words.join(' '), 14),
      details: [text],
    };
  });
  return { required: symptom.steps, optional, isTraced: nodes !== null, untilNs: symptom.untilNs, notes: [] };
}
