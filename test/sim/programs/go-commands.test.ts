import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { goRunOf, programName } from '../../../src/cluster/go/command.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const checkout = temporaryFolder('go-commands');
const module = '/shop/tests/shop.clew.ts';

it.each([
  [
    'go run ./cmd/server -port 80',
    { folder: '/shop/tests', flags: [], targets: ['./cmd/server'] },
    ['-port', '80'],
    'server',
  ],
  [
    'go run -C .. -tags a,b --race . x.go',
    { folder: '/shop', flags: ['-tags=a,b', '-race'], targets: ['.'] },
    ['x.go'],
    'shop',
  ],
  ['go run main.go db.go data', { targets: ['main.go', 'db.go'] }, ['data'], 'main'],
  ['go run a.io/nats-server/v2@v2.1.0', { folder: '', targets: ['a.io/nats-server/v2@v2.1.0'] }, [], 'nats-server'],
])('%s', (line, source, given, name) => {
  const run = goRunOf({ command: line.split(' ') }, module);
  expect(run).toMatchObject({ source, given });
  expect(run === null ? null : programName(run.source)).toBe(name);
});

it('only "go run" counts as a Go program, and its build gets only the variables that go reads', () => {
  expect(goRunOf({ command: ['go', 'build'] }, module)).toBeNull();
  const env = { GOFLAGS: '-mod=mod', GOOGLE_KEY: 'k', PORT: '80' };
  expect(goRunOf({ command: ['go', 'run', '.'], env }, module)?.source.env).toEqual({ GOFLAGS: '-mod=mod' });
});

it('the root package of a module is named after the module, whatever its folder is called', () => {
  writeFileSync(join(checkout, 'go.mod'), '// The shop.\nmodule example.com/shop/v2\n\ngo 1.27\n');
  const nameOf = (target: string) => programName({ folder: checkout, flags: [], targets: [target], env: {} });
  expect([nameOf('.'), nameOf('./cmd/server'), nameOf('main.go')]).toEqual(['shop', 'server', 'main']);
});
