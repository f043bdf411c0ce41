import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { needsPackage } from '../../src/cluster/servers/start-problem.ts';
import { packageRoot } from '../../src/core/package.ts';
import { peerPackages, peerProblem, type Feature } from '../../src/core/peer-packages.ts';

const features = Object.keys(peerPackages) as Feature[];
const needs = Object.values(peerPackages).flatMap((packages) => Object.entries<string>(packages));

it('package.json lists exactly the packages of the table as peers, and accepts any version', () => {
  const { peerDependencies } = JSON.parse(readFileSync(`${packageRoot}package.json`, 'utf8')) as Record<
    string,
    unknown
  >;
  expect(peerDependencies).toEqual(Object.fromEntries(needs.map(([name]) => [name, '*'])));
});

it('the manual names every needed version', () => {
  const manual = readFileSync(`${packageRoot}docs/start/install.md`, 'utf8');
  expect(needs.filter(([name, least]) => !manual.includes(`\`${name}\` ${least}`))).toEqual([]);
});

it('the packages of the checkout satisfy every feature', () => {
  expect(features.flatMap((feature) => peerProblem(feature) ?? [])).toEqual([]);
});

it.each([
  ['3.23.1', false],
  ['4.1.99', false],
  ['4.2.0', true],
  ['4.2.0-beta.1', true],
  ['4.10.0', true],
  ['10.0.0', true],
])('version %s is compared with 4.2.0 by its numbers', (version, isEnough) => {
  expect(peerProblem('clew/concurrency', () => version) === null).toBe(isEnough);
});

it('the error names all unmet packages, and is recognised when it comes from the client process', () => {
  const problem = peerProblem('a queue in Redis', (name) => (name === 'bullmq' ? '5.7.13' : null));
  expect(problem).toBe(
    'a queue in Redis needs bullmq 6.7.0 or newer (found 5.7.13) and ioredis 5.3.0 or newer (found none): ' +
      'npm install --save-dev bullmq@latest ioredis',
  );
  expect(needsPackage('mine', `UsageError: ${problem ?? ''}\n    at connect`)).toBe(problem);
});
