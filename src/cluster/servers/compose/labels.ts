/** The labels by which a compose file says how to test it. */

import { attempt, unknownName, UsageError } from '../../../core/errors.ts';
import { labelsOf, type Project } from './project.ts';

const flag = { pattern: /^(?:true|false)$/i, expected: '"true" or "false"' };
const seconds = { pattern: /^[1-9]\d{0,4}$/, expected: 'a number of seconds' };

const labels = {
  'clew.test': { pattern: /\S/, expected: 'a command' },
  'clew.timeout': seconds,
  'clew.recovery': seconds,
  'clew.violation-codes': {
    pattern: /^[1-9]\d{0,2}(?:, ?[1-9]\d{0,2})*$/,
    expected: 'exit codes, such as "3" or "3,4"',
  },
  'clew.violation-pattern': {
    pattern: { test: (value: string) => attempt(() => !new RegExp(value).test(''), false) },
    expected: 'a regular expression that does not match an empty line',
  },
  'clew.faults': flag,
  'clew.signals-setup': flag,
  'clew.cache-start': flag,
};

type Label = keyof typeof labels;

export function checkLabels({ services }: Project): void {
  for (const [name, service] of Object.entries(services)) {
    for (const [label, value] of Object.entries(labelsOf(service['labels']))) {
      if (!label.startsWith('clew.')) continue;
      if (!Object.hasOwn(labels, label)) throw unknownName(`label of ${name}`, label, Object.keys(labels));
      const { pattern, expected } = labels[label as Label];
      if (!pattern.test(value))
        throw new UsageError(`the label ${label} of ${name} is "${value}": expected ${expected}`);
    }
  }
}

export const labelOf = ({ services }: Project, service: string, label: Label): string | undefined =>
  labelsOf(services[service]?.['labels'])[label];

export function flagOf(project: Project, service: string, label: Label): boolean | undefined {
  const value = labelOf(project, service, label);
  return value === undefined ? undefined : value.toLowerCase() === 'true';
}
