/** The last night as Markdown, for the top of the summary of a GitHub Actions job. */

import { isNews } from '../../src/store/nights.ts';
import { count, sentence, visibleLine } from '../format/values.ts';
import { escape } from '../html/html.ts';
import { plainMarkdown } from '../text/github.ts';
import type { FailureSummary, NightSummary } from './summary.ts';

/** GitHub drops a summary of more than 1 MiB. */
const failuresMax = 40;

export function renderGithubNight({ headline, subject, warnings, failures, pairs }: NightSummary): string {
  return [
    `# ${headline.text}`,
    plainMarkdown(sentence(subject)),
    ...warnings.map((warning) => `> ${plainMarkdown(sentence(warning))}`),
    ...failures.slice(0, failuresMax).flatMap(paragraphsOf),
    ...(failures.length > failuresMax
      ? [`${count(failures.length - failuresMax, 'more failure')} in the overview of the nights.`]
      : []),
    ...(pairs === undefined ? [] : [sentence(pairs)]),
    '',
  ].join('\n\n');
}

function paragraphsOf({ failure, status, rate, details, commits, steps }: FailureSummary): readonly string[] {
  const title = `${status}: ${plainMarkdown(failure)} (${rate})`;
  const body = [
    [
      ...details.map(([label, text]) => `- ${label}: ${plainMarkdown(text)}`),
      ...commits.map((commit) => `  - ${plainMarkdown(commit)}`),
    ].join('\n'),
    ...Object.entries(steps).flatMap(([label, text]) => [`${label}:`, `<pre>${escape(visibleLine(text))}</pre>`]),
  ];
  return isNews(status) ? [`### ${title}`, ...body] : [`<details><summary>${title}</summary>`, ...body, '</details>'];
}
