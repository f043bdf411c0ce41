import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { loadCommand } from '../../src/cli/commands.ts';
import { checkNpmOptions } from '../../src/cli/npm-options.ts';

const command = await loadCommand('test');

const check = (line: string, config: Record<string, string>, script = 'node src/cli/clew.mjs test') =>
  checkNpmOptions(
    command,
    line.split(' '),
    { '--nemesis': '--faults' },
    {
      npm_lifecycle_event: 'jepsen',
      npm_lifecycle_script: script,
      npm_config_user_agent: 'npm/11.0.0',
      ...Object.fromEntries(Object.entries(config).map(([name, value]) => [`npm_config_${name}`, value])),
    },
  );

describe('an option that npm took', () => {
  it('stops the main job, with the corrected command', { tags: ['long'] }, async () => {
    const words = ['run', 'test:jepsen', 'raft', '--mutant=stale-read', '--cluster=sim'];
    const { exitCode, stderr } = await execa('npm', words, { reject: false });
    expect(stderr).toContain('Run: npm run test:jepsen -- raft --cluster sim --mutant stale-read');
    expect(exitCode).toBe(254);
  });

  it.each([
    ['test raft stale-read', { mutant: 'true' }, 'raft --mutant stale-read'],
    ['test raft', { fail_fast: 'true' }, 'raft --fail-fast'],
    ['test raft', { hints: '' }, 'raft --no-hints'],
    ['test raft', { set: 'a=1\n\nb=2' }, 'raft --set a=1 --set b=2'],
    ['test raft', { mutnat: 'x' }, 'raft --mutant x'],
    ['test raft', { nemesis: 'kill' }, 'raft --faults kill'],
    ['test raft 3 --seed 1', { nodes: 'true' }, 'raft --nodes 3 --seed 1'],
    ['test raft 3 4', { nodes: 'true', seed: 'true' }, 'raft --nodes <'],
  ])('is refused in "%s" with %j', (line, config, corrected) => {
    expect(() => check(line, config)).toThrow(`Run: npm run jepsen -- ${corrected}`);
  });

  it('is refused if the script has another value for it', () => {
    expect(() => check('test raft --nodes 3', { nodes: '5' }, 'clew test raft --nodes 3')).toThrow(/-- --nodes 5$/);
  });

  it('gets a warning if it may be meant for another program', () => {
    expect(check('test raft', { json: 'true' })).toContain('npm took --json');
  });

  it('is refused if the script starts Clew through another program', () => {
    expect(() => check('test raft', { seed: '1' }, './nightly.sh')).toThrow('npm took --seed');
  });

  it('is fine if the script passes it on', () => {
    expect(check('test raft --seed 10', { seed: '1' }, 'clew test raft --seed ${npm_config_seed}0')).toBeNull();
    expect(check('test raft --seed 1', { seed: '1' }, './nightly.sh')).toBeNull();
  });

  it("is not confused with npm's own settings", () => {
    const own = { fund: 'true', nodedir: '/usr', cache: '/c', userconfig: '/u', workspace: 'a', loglevel: 'error' };
    expect(check('test raft', own)).toBeNull();
  });
});

it.each([
  ['replay', 'access'],
  ['debug', 'progress'],
  ['maelstrom', 'password'],
])('%s takes the setting "%s" of an .npmrc for none of its options', async (name, setting) => {
  const env = { npm_lifecycle_event: 'npx', npm_config_user_agent: 'npm/11.0.0', [`npm_config_${setting}`]: 'x' };
  expect(checkNpmOptions(await loadCommand(name), [name], {}, env)).toBeNull();
});
