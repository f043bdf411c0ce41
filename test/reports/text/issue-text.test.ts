import { expect, it } from 'vitest';
import { issueText } from '../../../reports/text/issue-text.ts';
import { serverRun, viewOfRun } from '../server-run.ts';

it('an issue lists the operations of a violation, unless the story of their key has them', () => {
  const { input, summary, explanation } = viewOfRun(
    serverRun({
      calls: [
        [100, 'n1', 'write', 1],
        [200, 'n2', 'read', null],
      ],
    }),
  );
  const heading = 'The operations involved';
  expect(issueText(input, summary, null)).toContain(heading);
  const withStory = issueText(input, summary, explanation);
  expect(withStory).toContain('Acknowledges the write of 1');
  expect(withStory).not.toContain(heading);
});
