import { createColors } from 'picocolors';
import { describe, expect, it } from 'vitest';
import { passOn, type Composed } from '../../../checkers/verdict.ts';
import { plainMarkdown, readableMarkdown, renderGithub } from '../../../reports/text/github.ts';
import { renderJunit } from '../../../reports/text/junit.ts';
import { renderTerminal } from '../../../reports/text/terminal.ts';
import { hostileRun } from '../hostile-run.ts';
import { sampleRun } from '../sample-run.ts';

const plainly = { colours: createColors(false) };
const invalid = sampleRun({ stale: true });
const valid = sampleRun();
const cut = { ...valid, results: null, notes: ['results.json is missing'] };

describe('the terminal', () => {
  it('says verdict, reason, checkers, counts, report and the command, without colour unless asked', () => {
    const text = renderTerminal(invalid, { colours: createColors(false), report: 'store/latest/report.html' });
    for (const part of [
      '✗ INVALID',
      invalid.results?.reason ?? '',
      '✗ linearizable  ✓ 4 passed: crashes, faults, availability, exceptions',
      'store/latest/report.html',
      invalid.test.command,
    ]) {
      expect(text).toContain(part);
    }
    expect(text).toMatch(/[56],\d{3} operations in 60 s: 5,\d{3} ok/);
    expect(text).not.toContain('\u001b');
  });

  it('has the sentence of each checker, and for a run of an earlier version the evidence instead', () => {
    const stats = { valid: true, count: 5, ok: 4 } as const;
    const textWith = (checkers: Composed['checkers']): string =>
      renderTerminal({ ...valid, results: { version: 1, valid: true, checkers, tookMs: {}, hash: null } }, plainly);
    expect(textWith({ stats: { ...stats, summary: '4 of 5 were ok.' } })).toContain('stats  4 of 5 were ok.');
    expect(textWith({ stats })).toContain('stats  Count 5, ok 4.');
  });

  it('lists each pass with its evidence, once, and gives a measurement no check mark', () => {
    const checkers = {
      crashes: { valid: true, summary: 'No node crashed.' },
      set: { valid: true, summary: '1,200 reads were right.' },
      faults: { ...passOn(0, 'fault'), summary: 'No faults were requested.' },
      messages: { valid: true, summary: '7 per operation.' },
    } as const;
    const passed = (name: string, count: number, unit: string) =>
      ({ kind: 'checker', name, isRequired: true, status: 'passed', evidence: { count, unit } }) as const;
    const checks = [passed('crashes', 3, 'node'), passed('set', 1200, 'read')];
    const results = { version: 1, valid: true, checkers, checks, tookMs: {}, hash: null } as const;
    const text = renderTerminal({ ...valid, results }, plainly);
    expect(text).toContain('2 checkers found nothing wrong');
    expect(text.split('\n').filter((line) => /^ {2}[✓·]/.test(line))).toEqual([
      '  ✓ crashes   No node crashed. (3 nodes)',
      '  ✓ set       1,200 reads were right.',
      '  · messages  7 per operation.',
    ]);
  });

  it.each([0, 1, 3, 20])('has at most twelve lines for a violation with %i more, and keeps each warning', (more) => {
    const names = Array.from({ length: more }, (_, i) => `other-${i}`);
    const others = names.map(
      (name) => [name, { valid: false, reason: `${name} failed`, warning: `${name} warns.` }] as const,
    );
    const results = invalid.results && {
      ...invalid.results,
      checkers: { ...invalid.results.checkers, ...Object.fromEntries(others) },
    };
    const run = { ...invalid, results, test: { ...invalid.test, cluster: 'sim' as const } };
    const options = { ...plainly, acceptable: ['linearizable', ...names], explained: [['a cycle', ...names]] };
    const text = renderTerminal(run, options);
    expect(text.split('\n').length).toBeLessThanOrEqual(12);
    for (const part of ['reason: ', '  report  ', '  again   ', '  why     ']) expect(text).toContain(part);
    for (const name of names) expect(text).toMatch(new RegExp(`${name} warns[^]*✗ ${name} `));
    expect(renderTerminal(run, { ...options, isVerbose: true })).toMatch(/✓ crashes [^]*violation: a cycle/);
  });

  it('uses colour on request, and also spells out the verdict', () => {
    const text = renderTerminal(valid, { colours: createColors(true) });
    expect(text).toContain('\u001b[32m');
    expect(text).toContain('VALID');
  });

  it('names the report in the directory of the run unless told otherwise', () => {
    expect(renderTerminal(valid, { colours: createColors(false) })).toContain(`${valid.directory}/report.html`);
    expect(renderTerminal(valid, { colours: createColors(false), report: null })).not.toContain('report.html');
  });

  it('says how to find the cause of a simulated failure, and a planted bug that did not show', () => {
    const simulated = { ...invalid, test: { ...invalid.test, cluster: 'sim' as const } };
    const history = 'store/latest/history.jsonl';
    expect(renderTerminal(simulated, { ...plainly, history })).toMatch(/why +.* explain store\/latest$/);
    const real = { ...invalid, test: { ...invalid.test, cluster: 'netns' as const } };
    expect(renderTerminal(real, { ...plainly, history })).not.toContain('explain');
    const hidden = { ...valid, test: { ...valid.test, system: 'raft', mutant: 'stale-read' } };
    expect(renderTerminal(hidden, plainly)).toMatch(/did not show.* fuzz raft --mutant stale-read$/m);
    expect(renderTerminal(valid, plainly)).not.toContain('did not show');
  });

  it('neutralises escape sequences in a run’s data', () => {
    expect(renderTerminal(hostileRun(), { colours: createColors(false) })).not.toMatch(
      /[\u0000-\u0009\u000b-\u001f\u202e]/,
    );
  });

  it('says that a run was cut off', () => {
    const text = renderTerminal(cut, { colours: createColors(false) });
    expect(text).toContain('NO VERDICT');
    expect(text).toContain('results.json is missing');
  });
});

describe('junit.xml', () => {
  it('has a test case for each checker, and a failure for the invalid one', () => {
    const xml = renderJunit(invalid);
    expect(xml).toMatch(/tests="5" failures="1" errors="0"/);
    expect(xml.match(/<testcase /g)).toHaveLength(5);
    expect(xml).toMatch(/name="linearizable" time="0\.212"\s*><failure message="key r3/);
  });

  it('has no failure for a valid run, and an error for one that was cut off', () => {
    expect(renderJunit(valid)).not.toMatch(/<failure|<error/);
    expect(renderJunit(cut)).toMatch(/errors="1"[^]*<error/);
  });

  it('is well-formed whatever a run holds', () => {
    const xml = renderJunit(hostileRun());
    const open: string[] = [];
    for (const [, close, tag = '', self] of xml.matchAll(/<(\/?)([a-z]+)(?:\s+[a-z]+="[^"<]*")*\s*(\/?)>/g)) {
      if (close === '/') expect(open.pop()).toBe(tag);
      else if (self !== '/') open.push(tag);
    }
    expect(open).toEqual([]);
    const left = xml.replace(/^<\?xml[^>]*>/, '').replaceAll(/<\/?[a-z]+(?:\s+[a-z]+="[^"<]*")*\s*\/?>/g, '');
    expect(left).not.toMatch(/[<>]/);
    expect(xml).not.toMatch(/[\u0000-\u0008\u000b\u000c\u000e-\u001f\u202e\ufffe\uffff]|\p{Cs}/u);
  });
});

describe('the GitHub summary', () => {
  it('says verdict, reason, checkers, faults and the command', () => {
    const text = renderGithub(invalid);
    expect(text).toMatch(/^## ✗ raft, register, mutant stale-read: invalid$/m);
    expect(text).toMatch(/^\| linearizable \| ✗ invalid \| key r3/m);
    expect(text.match(/\| yes \|$/gm)).toHaveLength(11);
    expect(text).toContain('--seed 4102938');
  });

  it('escapes text, so that it adds no markup, link, line or cell', () => {
    const text = plainMarkdown('a|b\n# c <b>d</b> [e](http://f) **g** `h` www.i.j @k');
    expect(text).not.toMatch(/[|\n<>[\]*`@]|# c|http:\/\/|www\./);
    expect(renderGithub(hostileRun())).not.toMatch(/<(?!\/?(details|summary|pre)>)/);
    // An entity would be the character again.
    expect(plainMarkdown('a\u202eb\u001b')).toBe('a&#92;u202eb&#92;u001b');
    expect(renderGithub(hostileRun())).not.toMatch(/&#(27|8238|65535);/);
  });
});

it.each([
  ['k1 = 2', 'k1 = 2'],
  ['k1 = [1,2]', '`k1 = [1,2]`'],
  ['a` <b> ``', '``` a` <b> `` ```'],
])('the issue text quotes %s without entities', (text, markdown) => {
  expect(readableMarkdown(text)).toBe(markdown);
});
