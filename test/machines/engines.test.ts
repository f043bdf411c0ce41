import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { writeMountedConfig } from '../docker/mounted-config.ts';
import { checkout } from './debian.ts';
import { bootMachine, shell, type Machine, type Shell } from './machine.ts';
import { composeTest, importShellImage, plantedBug, shellImage, validRaft } from './verdicts.ts';

const dockerd = 'dockerd --data-root /engine/docker --host unix:///shared/engine.sock';
/** crun refuses machines that have both versions of cgroups. */
const podman = (root: string): string =>
  `podman --runtime runc --root ${root} --cgroup-manager cgroupfs --events-backend file system service --time 0 unix:///shared/engine.sock`;
const asUser = 'setpriv --reuid user --regid user --groups docker env HOME=/engine/user XDG_RUNTIME_DIR=/run/user/1000';

/** Runs Clew on the machine, in its shared folder. */
const inside =
  (wrapper: string) =>
  ({ run }: Machine): Shell =>
  (words) =>
    run(`cd /shared && ${wrapper} node /clew/src/cli/clew.mjs ${words}`);

/** Runs Clew on this machine, with only the engine's socket and without a network. */
const outside =
  ({ shared }: Machine): Shell =>
  (words) =>
    shell(['unshare', '--net'], { PATH: process.env['PATH'] ?? '', DOCKER_HOST: `unix://${shared}/engine.sock` })(
      `ip link set lo up && cd '${shared}' && node '${checkout}/src/cli/clew.mjs' ${words}`,
    );

/** The kernel refuses user namespaces in a chroot. The sysctls for that would affect this whole machine. */
const withoutUserNamespaces = `unshare --mount sh -c 'mount --rbind / /mnt && exec chroot /mnt env -C /shared "$@"' sh ${asUser}`;

describe.each([
  ['a recent Docker, as root', dockerd, inside(''), /engine (2[89]|3\d)\.[^]*mounts +yes[^]*delay +yes/],
  ['Podman, as root', podman('/engine/podman'), inside(''), /engine [5-9]\.[^]*partition +yes/],
  ['an engine that sees neither our files nor our network', dockerd, outside, /files +no[^]*addresses +no/],
  ['a user who may make no user namespaces', dockerd, inside(withoutUserNamespaces), /^netns +no .* sudo /m],
])('%s', (_name, engine, clewOn, findings) => {
  let machine: Machine;
  let clew: Shell;
  beforeAll(async () => {
    machine = await bootMachine(engine);
    clew = clewOn(machine);
    return machine.stop;
  });

  it('doctor says what works', async () => {
    const { output } = await clew('doctor');
    process.stdout.write(/^docker .*\n/m.exec(output)?.[0] ?? '');
    expect(output).toMatch(findings);
  });

  it('Raft is valid, with partitions and clock skew', async () => {
    const { code, output } = await clew(validRaft);
    expect(output).toMatch(/ VALID +raft, register, docker[^]*--faults partition,\S*clock/);
    expect(code).toBe(0);
  });

  it('a planted bug is invalid', async () => {
    const { code, output } = await clew(plantedBug);
    expect(output).toMatch(/INVALID .*docker/);
    expect(code).toBe(1);
  });

  it('a bug in a mounted folder is invalid', async () => {
    expect(await machine.run(importShellImage)).toMatchObject({ code: 0 });
    writeMountedConfig(join(machine.shared, 'project'), shellImage, 'careless');
    const { code, output } = await clew(composeTest('project/compose.yml'));
    expect(output).toMatch(/INVALID[^]*careless/);
    expect(code).toBe(1);
  });

  it('no container or volume is left', async () => {
    expect(await machine.run('docker ps --all --quiet; docker volume ls --quiet')).toEqual({ code: 0, output: '' });
  });
});

describe('rootless Podman', () => {
  let machine: Machine;
  beforeAll(async () => {
    machine = await bootMachine(`${asUser} ${podman('/engine/user/podman')}`);
  });
  afterAll(() => machine.stop());

  it('refuses partitions, and advises an engine that has them', async () => {
    const { output } = await inside(asUser)(machine)('test raft --cluster docker --faults partition');
    expect(output).toMatch(/can't do the fault partition here: .*: use an engine that runs as root$/m);
  });
});
