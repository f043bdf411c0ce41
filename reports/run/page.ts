/** Renders one run, or one imported history, as a self-contained HTML report (see html/document.ts). */

import type { ShownRun } from './shown-run.ts';
import { pageWithClients } from './client-names.ts';
import { banner, isValidRun } from './banner.ts';
import { PageCharts } from '../charts/page-charts.ts';
import { agreementSection, clockSection, performanceSection } from './chart-sections.ts';
import { document, type Section } from '../html/document.ts';
import type { Html } from '../html/html.ts';
import { linearizationSection } from './linearization.ts';
import { shareableHistory, shareableRun } from './shareable.ts';
import { subjectOfHistory, subjectOfRun, type CheckedHistory, type ReportSubject } from './subject.ts';
import { sessionNaming } from '../protocols/removals.ts';
import { checksSection } from './checks.ts';
import { fitTwoScreens, openSections } from './folding.ts';
import { viewOf, contextOf, type View } from './page-view.ts';
import {
  failureSection,
  lostWritesSection,
  explanationSection,
  stacksSection,
  crashSection,
  transactionsSection,
  causalitySection,
  transcriptSection,
  courseSections,
  spansSection,
  cutSection,
  nodeStateSection,
  pictureSections,
} from './failure-sections.ts';
import {
  checkersSection,
  faultsByRoleSection,
  coverageSection,
  consistencySection,
  nodesSection,
  faultsSection,
  operationsSection,
  keptFilesSection,
  settingsSection,
} from './detail-sections.ts';
import { logsSection } from './logs-section.ts';

/** The page for a run, as far as the run got. `charts` receives the specifications of its charts. */
export function renderReport(run: ShownRun, charts = new PageCharts()): Promise<string> {
  return charts.drawInto(render(subjectOfRun(shareableRun(run)), charts));
}

/** The page for an imported history: a run's page without the sections that need a trace. */
export function renderHistoryReport(checked: CheckedHistory): Promise<string> {
  const charts = new PageCharts();
  return charts.drawInto(pageWithClients(render(subjectOfHistory(shareableHistory(checked)), charts), checked.clients));
}

function headerOf({ subject, summary, rows, explanation }: View): Html {
  const reason = sessionNaming(subject.recording?.records ?? [], summary.calls)(summary.reason);
  return banner(subject, { ...summary, reason }, rows, explanation);
}

/**
 * The symptom and its explanation. To keep the explanation within two screens, parts of the symptom are folded. If that
 * is not enough, the explanation comes first, since the banner states the symptom too.
 */
function leadingSections(view: View, explained: Section | null): readonly (Section | null)[] {
  const whole = failureSection(view, false);
  if (explained === null) return [whole];
  const header = headerOf(view);
  if (fitTwoScreens(header, [whole, explained])) return [whole, explained];
  // Both forms have the same rows, and only one of them gets onto the page.
  const compact = failureSection({ ...view, rows: new Set() }, true);
  return fitTwoScreens(header, [compact, explained]) ? [compact, explained] : [explained, whole];
}

function render(subject: ReportSubject, charts: PageCharts): string {
  const view = viewOf(subject, charts);
  const { summary, quoted } = view;
  const explained = explanationSection(view);
  // These come first, since other sections link to their rows.
  const leading = leadingSections(view, explained);
  const [lines, sent] = courseSections(view);
  const [own, logged, overview] = [pictureSections(view), logsSection(view), nodesSection(view)];
  // A stream's violation shows best beside its log.
  const feeds = quoted?.feedStream === undefined ? [] : own;
  const lost = lostWritesSection(view);
  const ordered = linearizationSection(Object.values(subject.results?.checkers ?? {}), contextOf(view));
  const causes = [
    crashSection(view),
    stacksSection(view),
    cutSection(view),
    transactionsSection(view),
    lines,
    causalitySection(view),
  ].filter((section) => section !== null);
  const states = quoted === null ? [nodeStateSection(view), sent] : [sent, nodeStateSection(view)];
  const latency = performanceSection(view);
  const details = [
    spansSection(view),
    transcriptSection(view),
    agreementSection(view),
    overview,
    // Without recorded messages, the node logs are the only evidence, so they come early.
    subject.recording === null && summary.answer === 'invalid' ? logged : null,
    checksSection(summary.otherChecks),
    coverageSection(view),
    faultsByRoleSection(view),
    consistencySection(view),
    checkersSection(view),
    faultsSection(view),
    clockSection(view),
    latency,
    operationsSection(view),
    logged,
    keptFilesSection(view),
    settingsSection(view),
  ];
  const all = [
    ...new Set([
      ...(explained === null ? feeds : []),
      ...leading,
      ...feeds,
      ordered,
      ...causes,
      ...own,
      lost,
      ...states,
      ...details,
    ]),
  ].filter((section) => section !== null);
  const open = isValidRun(subject, summary)
    ? [overview, latency]
    : summary.answer === 'invalid'
      ? openSections(leading, [
          ordered,
          ...causes,
          ...own,
          lost,
          explained === null && causes.length === 0 ? sent : null,
        ])
      : all;
  return document({
    title: `${summary.answer}: ${subject.title}`,
    header: headerOf(view),
    sections: all.filter((section) => open.includes(section)),
    folded: all.filter((section) => !open.includes(section)),
    footer: subject.footer,
  }).markup;
}
