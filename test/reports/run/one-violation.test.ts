/** The terminal, the headline, the card, the diagram, the issue text and the `debug` command are about one operation. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createColors } from 'picocolors';
import { describe, expect, it } from 'vitest';
import { PageCharts } from '../../../reports/charts/page-charts.ts';
import { readable } from '../../../reports/format/readable.ts';
import { moment } from '../../../reports/format/values.ts';
import { answeringNode } from '../../../reports/run/operations.ts';
import { viewOf } from '../../../reports/run/page-view.ts';
import { renderReport } from '../../../reports/run/page.ts';
import { readShownRun } from '../../../reports/run/shown-run.ts';
import { subjectOfRun } from '../../../reports/run/subject.ts';
import { runBrief } from '../../../src/cli/run-brief.ts';
import { screenText } from '../../../src/cli/screen.ts';
import { wentWrong } from '../../../src/store/trace.ts';
import { clew } from '../../cli/clew.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { storedRunNames, unpackRun } from '../stored-runs.ts';

const folder = temporaryFolder('one-violation');

const entities: Readonly<Record<string, string>> = { quot: '"', '#39': "'", lt: '<', gt: '>', amp: '&' };

/** The text of the first match's group. */
const textIn = (page: string, pattern: RegExp): string =>
  (pattern.exec(page)?.[1] ?? '')
    .replaceAll(/<[^>]*>/g, '')
    .replaceAll(/&(\w+|#39);/g, (entity, name: string) => entities[name] ?? entity)
    .replaceAll(/\s+/g, ' ')
    .trim();

const partsOf = (page: string) => ({
  headline: textIn(page, /<p class="reason[^>]*>(.*?)<\/p>/s),
  card: textIn(page, /<article class="failure-card">\s*<h3>(.*?)<\/h3>/s),
  diagram: textIn(page, /<g class="step is-violation[^>]*>\s*<title>(.*?)<\/title>/s),
  issue: textIn(page, /<details class="issue">.*?<pre[^>]*>(.*?)<\/pre>/s),
});

/** A known difference: where an invariant names a client's session, only the page names its process instead. */
const reasonsInTerminal: Readonly<Record<string, string>> = {
  'semaphore-turn':
    'in-turn: at n4, session …8611 got permits of k1, and session …8610, which had asked before, still waits',
};

describe.each(storedRunNames)('%s', (name) => {
  it('has one violation in all six places', async () => {
    const run = await readShownRun(unpackRun(name, folder));
    const { quoted, summary, explanation, subject } = viewOf(subjectOfRun(run), new PageCharts());
    const page = await renderReport(run);
    const { headline, card, diagram, issue } = partsOf(page);
    const places = { directory: 'run', report: null, store: null };
    const reason = reasonsInTerminal[name] ?? headline;
    expect(screenText(runBrief(run, places, createColors(false)), 2000)).toContain(`reason: ${reason}\n`);
    const [step, ...others] = explanation?.steps.filter(({ kind }) => kind === 'violation') ?? [];
    expect([step?.text, others]).toEqual([diagram, []]);
    expect(issue).toContain(`✗ ${diagram}`);

    const wrong = summary.byIndex.get(quoted?.operation ?? -1);
    if (quoted === null || wrong === undefined) {
      const violation = run.trace.find(wentWrong);
      expect(step).toMatchObject({ ns: violation?.time, node: violation?.node });
      const word = violation?.kind === 'crash' ? 'crash' : (violation?.name ?? 'no record');
      for (const text of [headline, card, diagram]) expect(text.toLowerCase()).toContain(word);
      return;
    }
    const { invocation, completion } = wrong;
    // A headline may shorten a list.
    expect(headline).toContain(
      readable(quoted.brief ?? quoted.reason)
        .split('[')[0]
        ?.slice(0, 30),
    );
    expect(card).toContain(`by process ${invocation.process} (completed at ${moment(completion?.time ?? NaN)})`);
    expect(step).toMatchObject({ untilNs: completion?.time, node: answeringNode(wrong) ?? invocation.node });

    const [, node, seconds] = /debug \S+ --node (\S+) --at ([\d.]+)s/.exec(page) ?? [];
    expect(node !== undefined).toBe(subject.servers !== undefined);
    if (node === undefined) return;
    // Where the evidence marks the step that damaged this operation's value, a debugger stops there.
    const stop = explanation?.steps[explanation.damage ?? -1] ?? step;
    expect(node).toBe(stop?.node);
    expect(Math.abs(Number(seconds) * 1e9 - (stop?.ns ?? NaN))).toBeLessThan(2e6);
  });
});

it('a page shows the chosen settings at its top, and says its reason once', async () => {
  const page = await renderReport(await readShownRun(unpackRun('etcd-stale-read', folder)));
  expect(textIn(page, /<header.*?<summary>(.*?)<\/summary>/s)).toContain('Settings: localReads=true');
  expect(partsOf(page).issue).toContain('The settings: localReads=true');
  expect(textIn(page, /(<header.*?)<details class="issue">/s).match(/process 5 read k1 = absent/gi)).toHaveLength(1);
});

it(
  'of two causal violations, the headline has the one of the card, in its plain sentence',
  { tags: ['long'] },
  async () => {
    const calls = [
      [0, 'write', 1],
      [1, 'read', 1],
      [1, 'write', 2],
      [4, 'read', 2],
      [4, 'read', 1],
      [1, 'read', 1],
    ] as const;
    const lines = calls.flatMap(([process, f, value]) =>
      ['invoke', 'ok'].map((type) => JSON.stringify({ process, type, f, key: 'k', value })),
    );
    const [file, report] = [join(folder, 'two.jsonl'), join(folder, 'two.html')];
    writeFileSync(file, lines.join('\n'));
    await clew(['check', file, '--consistency', 'spectrum', '--at-least', 'causal', '--report', report]);
    const { headline, card, issue } = partsOf(readFileSync(report, 'utf8'));
    const [process] = /^process \d(?= read k = 1)/.exec(headline) ?? [];
    expect(card).toContain(`read 1 by ${process}`);
    expect(issue).toContain(`${process} read 1 <- `);
  },
);
