import { expect, it } from 'vitest';
import { commandOf } from '../../../src/cluster/servers/compose/command.ts';
import { checkLabels } from '../../../src/cluster/servers/compose/labels.ts';
import { checkFields } from '../../../src/sim/programs/containers/fields.ts';

it('all unsupported fields are refused by their paths', () => {
  const web = {
    privileged: true,
    tty: false,
    'x-own': 1,
    volumes: [{ type: 'image', target: '/a' }],
    of_the_future: 1,
  };
  expect(() =>
    checkFields({ services: { web }, volumes: { data: { driver: 'nfs' }, theirs: { external: true } } }),
  ).toThrow(
    'support services.web.privileged, services.web.volumes.type: image, services.web.of_the_future, volumes.data.driver: nfs:',
  );
});

it('fields without an effect are named', () => {
  expect(checkFields({ services: { web: { image: 'a', ports: ['80:80'] } } })).toEqual([
    'no effect in the simulator: services.web.ports',
  ]);
});

it('a misspelt label, or one with a wrong value, is an error', () => {
  expect(() => checkLabels({ services: { web: { labels: ['clew.tests=a'] } } })).toThrow('did you mean "clew.test"');
  expect(() => checkLabels({ services: { web: { labels: ['clew.faults=no'] } } })).toThrow(
    'expected "true" or "false"',
  );
});

it.each([
  [{}, ['init', 'serve']],
  [{ command: String.raw`sh -c "echo \"a b\" 'c'" d\ e ''` }, ['init', 'sh', '-c', `echo "a b" 'c'`, 'd e', '']],
  [{ entrypoint: 'other' }, ['other']],
  [{ entrypoint: [''], command: ['a'] }, ['a']],
])('the command of %j is %j', (service, expected) => {
  expect(commandOf(service, { Entrypoint: ['init'], Cmd: ['serve'] })).toEqual(expected);
});
