import { mkdirSync, readdirSync, readFileSync, readlinkSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Engine } from '../../src/cluster/docker/engine.ts';
import { adapted } from '../../src/cluster/servers/compose/adapt.ts';
import { describeChanges } from '../../src/cluster/servers/compose/changes.ts';
import { scopedNames, withScopedHosts } from '../../src/cluster/servers/compose/host-names.ts';
import {
  identityOf,
  isIsolated,
  restartsAfter,
  type Project,
  type Service,
} from '../../src/cluster/servers/compose/project.ts';
import { readProject } from '../../src/cluster/servers/compose/read.ts';
import { splitReplicas } from '../../src/cluster/servers/compose/replicas.ts';
import { storagePlan } from '../../src/cluster/servers/compose/storage.ts';
import { copies } from '../../src/cluster/servers/mounts.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const folder = temporaryFolder('mounts');

const project: Project = {
  name: 'shop',
  version: '3',
  services: {
    db: {
      build: { context: '/home/me/shop' },
      container_name: 'shop-db',
      hostname: 'db.internal',
      ports: ['5432:5432'],
      networks: { back: { aliases: ['database'] } },
      extra_hosts: { gateway: '10.0.0.1' },
      restart: 'always',
      labels: ['tier=data'],
      volumes: [
        '/home/me/shop/conf:/etc/db:ro',
        'data:/var/lib/db',
        { type: 'bind', source: '/home/me/shop/init', target: '/init' },
      ],
    },
    web: { image: 'web:1', links: ['db:store'], networks: { back: null, front: null }, ports: ['80:80'] },
  },
  networks: { back: {}, front: {} },
  volumes: { data: null },
};
const surroundings = {
  network: 'clew-1',
  labels: { 'clew.run': '1' },
  hosts: { db: 'clew-1-db' },
  copyOf: (path: string) => `/copies${path}`,
  dataOf: () => null,
};

describe('a compose project that Clew runs', () => {
  const { services, networks, volumes, ...rest } = adapted(project, surroundings);

  it('runs each node in the network namespace of a container that has all its host names', () => {
    expect(services['db']).toMatchObject({ network_mode: 'container:clew-1-db', restart: 'no' });
    for (const field of ['hostname', 'ports', 'networks', 'extra_hosts', 'container_name']) {
      expect(services['db']).not.toHaveProperty(field);
    }
    expect(identityOf(project, 'db')).toEqual({
      hostname: 'db.internal',
      aliases: ['db', 'shop-db', 'store', 'database'],
      extraHosts: ['gateway:10.0.0.1'],
    });
  });

  it.each([
    [['billing=10.0.0.9', 'host.docker.internal=host-gateway', 'six=::1', 'six=[fd00::2]']],
    [['billing:10.0.0.9', 'host.docker.internal:host-gateway', 'six:::1', 'six:[fd00::2]']],
    [{ billing: '10.0.0.9', 'host.docker.internal': 'host-gateway', six: ['::1', '[fd00::2]'] }],
  ])('passes extra_hosts in the only form that the engine accepts: %j', (hosts) => {
    const { extraHosts } = identityOf({ services: { db: { extra_hosts: hosts } } }, 'db');
    expect(extraHosts).toEqual(['billing:10.0.0.9', 'host.docker.internal:host-gateway', 'six:::1', 'six:fd00::2']);
  });

  it('keeps its other services, on the same network and without published ports', () => {
    expect(services['web']).toEqual({
      image: 'web:1',
      labels: { 'clew.run': '1' },
      logging: { driver: 'json-file' },
      networks: { clew: { aliases: ['web'] } },
      volumes: [],
    });
    expect(networks).toEqual({ clew: { external: true, name: 'clew-1' } });
    expect(rest).toEqual({});
  });

  it('writes only to copies and to its own volumes', () => {
    expect(services['db']?.volumes).toEqual([
      '/copies/home/me/shop/conf:/etc/db:ro',
      'data:/var/lib/db',
      { type: 'bind', source: '/copies/home/me/shop/init', target: '/init' },
    ]);
    expect(volumes).toEqual({ data: { driver_opts: {}, labels: { 'clew.run': '1' } } });
  });

  it("copies the user's files behind volumes, secrets and configs", () => {
    const options = { type: 'none', o: 'bind', device: '/home/me/data' };
    const more = { volumes: { data: { driver_opts: options } }, secrets: { key: { file: '/home/me/key' } } };
    const own = adapted({ ...project, ...more }, surroundings);
    expect(own.volumes?.['data']?.driver_opts).toEqual({ ...options, device: '/copies/home/me/data' });
    expect(own.secrets).toEqual({ key: { file: '/copies/home/me/key' } });
    const memory = { type: 'tmpfs', device: 'tmpfs' };
    const inMemory = adapted({ ...project, volumes: { data: { driver_opts: memory } } }, surroundings);
    expect(inMemory.volumes?.['data']?.driver_opts).toEqual(memory);
  });

  it.each<[string, Partial<Project>]>([
    ['/dev/sdb of the volume "data"', { volumes: { data: { driver_opts: { type: 'ext4', device: '/dev/sdb' } } } }],
    ['the container "theirs"', { services: { db: { image: 'db', volumes_from: ['container:theirs:rw'] } } }],
    ['the container "theirs"', { services: { db: { image: 'db', external_links: ['theirs:store'] } } }],
    ['the disk /dev', { services: { db: { image: 'db', devices: ['/dev:/dev'] } } }],
  ])('is refused where it would write to %s', (what, part) => {
    expect(() => adapted({ ...project, ...part }, surroundings)).toThrow(
      `${what} does not belong to the compose project`,
    );
  });

  it.each<[string, Service]>([
    ['privileged', { privileged: true }],
    ['use_api_socket', { use_api_socket: true }],
    ['provider', { provider: { type: 'cloud' } }],
    ['network_mode: host', { network_mode: 'host' }],
    ['network_mode: container:theirs', { network_mode: 'container:theirs' }],
    ['pid: host', { pid: 'host' }],
    ['ipc: container:theirs', { ipc: 'container:theirs' }],
  ])('is refused if a service would get out of it by %s', (field, tests) => {
    expect(() => adapted({ services: { tests } }, surroundings)).toThrow(`with "${field}", the service tests`);
  });

  it.each([[['ANTITHESIS_OUTPUT_DIR=/mine']], [{ ANTITHESIS_OUTPUT_DIR: '/mine' }]])(
    'writes its assertions where Clew reads them, despite %j',
    (environment) => {
      const assertionsOf = () => ({ source: '/here', target: '/there' });
      const { services: copy } = adapted({ services: { db: { environment } } }, { ...surroundings, assertionsOf });
      expect(JSON.stringify(copy['db']?.['environment'])).toMatch(/^(?!.*\/mine).*OUTPUT_DIR\W+\/there"/);
    },
  );

  it('reuses the image that the user has built, and gets a disk that can lose power', () => {
    const disk = { source: '/disk', target: '/var/lib/db' };
    const db = adapted(project, { ...surroundings, dataOf: () => disk }).services['db'];
    expect(db?.image).toBe('shop-db');
    expect(db?.['labels']).toEqual({ tier: 'data', 'clew.run': '1' });
    expect(db?.volumes).toContain('/disk:/var/lib/db:z');
    expect(db?.volumes).not.toContain('data:/var/lib/db');
  });
});

/** Only what this user may not read needs one. */
const noEngine = { engine: {} as Engine, labels: {} };

describe('copies of what a project mounts', () => {
  it(
    'follow mounted links, share files as the originals do, and keep inner links as links',
    { tags: ['symlinks'] },
    async () => {
      const there = join(folder, 'there');
      mkdirSync(join(there, 'data/deep'), { recursive: true });
      writeFileSync(join(there, 'data/deep/file'), 'text', { mode: 0o640 });
      symlinkSync('data', join(there, 'link'));
      symlinkSync('../outside', join(there, 'data/outside'));
      const { copyOf, make } = copies(join(folder, 'copies'), noEngine);
      const [deep, link, missing] = [join(there, 'data/deep'), join(there, 'link'), join(there, 'missing')].map(copyOf);
      await make();
      expect(readFileSync(join(link ?? '', 'deep/file'), 'utf8')).toBe('text');
      expect(readlinkSync(join(link ?? '', 'outside'))).toBe('../outside');
      writeFileSync(join(deep ?? '', 'file'), 'changed');
      expect(readFileSync(join(link ?? '', 'deep/file'), 'utf8')).toBe('changed');
      expect(readFileSync(join(there, 'data/deep/file'), 'utf8')).toBe('text');
      expect([readdirSync(missing ?? ''), readdirSync(there).toSorted()]).toEqual([[], ['data', 'link']]);
    },
  );

  it('are refused for sockets, kernel file systems and the root directory', { tags: ['posix'] }, async () => {
    const path = join(folder, 'engine.sock');
    const socket = createServer();
    await new Promise<void>((listens) => socket.listen(path, listens));
    symlinkSync(path, join(folder, 'socket'));
    const { copyOf } = copies(join(folder, 'none'), noEngine);
    expect(() => copyOf(path)).toThrow(`mounts the socket ${path}`);
    expect(() => copyOf(join(folder, 'socket'))).toThrow(`mounts the socket ${join(folder, 'socket')} (${path})`);
    expect(() => copyOf('/')).toThrow("with Clew's own files");
    if (process.platform === 'linux') expect(() => copyOf('/proc')).toThrow('the kernel path /proc');
    socket.close();
  });
});

describe('a project is read', () => {
  const read = async (name: string, printed: Project, file = 'compose.yml') => {
    const asked: string[] = [];
    const compose = (...args: readonly string[]) => {
      asked.push(...args);
      return Promise.resolve(JSON.stringify(printed));
    };
    const found = await readProject(compose, join(folder, name, file));
    return { found, asked: asked.map((one) => one.replace(`${join(folder, name)}/`, '')) };
  };
  const built: Project = { services: { db: { build: '.' }, web: { image: 'web:1' } } };

  it('with the files that compose finds in its folder', async () => {
    mkdirSync(join(folder, 'My Shop'));
    expect((await read('My Shop', built)).asked).toEqual(['-f', 'compose.yml', 'config']);
    writeFileSync(join(folder, 'My Shop/compose.override.yaml'), '');
    expect((await read('My Shop', built)).asked).toEqual([
      '-f',
      'compose.yml',
      '-f',
      'compose.override.yaml',
      'config',
    ]);
    expect((await read('My Shop', built, 'other.yml')).asked).toEqual(['-f', 'other.yml', 'config']);
    writeFileSync(join(folder, 'My Shop/.env'), 'COMPOSE_FILE=other.yml:more.yml\n');
    expect((await read('My Shop', built, 'other.yml')).asked).toEqual(['config']);
  });

  it('with the image names that either version of compose builds', async () => {
    expect((await read('My Shop', built)).found.services).toMatchObject({
      db: { image: 'myshop_db' },
      web: { image: 'web:1' },
    });
    const named = (await read('My Shop', { name: 'myshop', ...built })).found;
    expect(adapted(named, surroundings).services['db']?.image).toBe('myshop-db');
  });
});

it('each field that the copy drops or overrides is named', () => {
  const changesOf = (one: Project) => describeChanges(one, adapted(one, surroundings), () => undefined);
  const db = { dns: ['10.0.0.2'], tty: true, networks: { back: { aliases: [], ipv4_address: '10.0.0.9' } } };
  const web = { ports: ['80:80'], logging: { driver: 'none' } };
  expect(changesOf({ services: { db, web }, networks: { back: { enable_ipv6: true } } })).toEqual([
    'not applied: dns of db; tty of db; ipv4_address of db; ports of web; logging of web; enable_ipv6 of the network back',
    'the networks back, default are merged, so all services reach each other',
  ]);
  expect(changesOf({ services: { db: { network_mode: 'host' } } })).toEqual(['not applied: network_mode of db']);
  const networks = { default: { name: 'shop_default', ipam: {}, internal: true } };
  expect(changesOf({ name: 'shop', services: { db: { restart: 'always', hostname: 'a' } }, networks })).toEqual([]);
});

it('a service is isolated if all its networks are internal', () => {
  const services = { a: {}, b: { networks: { default: null, front: null } }, c: { network_mode: 'service:a' } };
  const mixed = { services, networks: { default: { internal: true }, front: null } };
  expect(['a', 'b', 'c'].map((name) => isIsolated(mixed, name))).toEqual([true, false, true]);
});

it.each<[Service, string, number, boolean]>([
  [{}, 'code 1', 0, false],
  [{ restart: 'unless-stopped' }, 'code 0', 9, true],
  [{ restart: 'on-failure' }, 'code 0', 0, false],
  [{ restart: 'on-failure:2' }, 'SIGSEGV', 1, true],
  [{ restart: 'on-failure:2' }, 'code 1', 2, false],
  [{ restart: 'always', deploy: { restart_policy: { condition: 'none' } } }, 'code 1', 0, false],
])('the policy %j restarts after %s and %i restarts: %s', (service, status, restarts, expected) => {
  expect(restartsAfter(service, status, restarts)).toBe(expected);
});

it('replicas share the names of their service, and others wait for all of them', () => {
  const proxy = { depends_on: { api: { condition: 'service_healthy' } }, links: ['api:backend'] };
  const split = splitReplicas({ services: { api: { scale: 2 }, proxy } }, ['api-1', 'api-2']);
  expect(identityOf(split, 'api-2').aliases).toEqual(['api-2', 'backend', 'api']);
  expect(Object.keys(split.services['proxy']?.depends_on ?? {})).toEqual(['api-1', 'api-2']);
});

it("a mount goes on a node's disk unless a running service shares it", { tags: ['posix'] }, () => {
  const volumes = ['own:/own', 'common:/common', '/shop/a/db:/nested', '/shop/b:/b', '/shop/c:/c:ro'];
  const services = {
    db: { volumes, depends_on: { init: { condition: 'service_completed_successfully' } } },
    init: { volumes: ['own:/own'] },
    web: { volumes: ['common:/common:ro', '/shop/a:/a'] },
  };
  const { ownerOf, unreached } = storagePlan({ services }, ['db'], undefined);
  expect(['own', 'common', '/shop/a/db', '/shop/b', '/shop/c'].map(ownerOf)).toEqual(['db', null, null, 'db', null]);
  expect(unreached).toEqual(['/common', '/nested'].map((target) => ({ service: 'db', target })));
});

it('a new volume replaces an external one, with a notice', () => {
  const external = { services: {}, volumes: { data: { external: true, name: 'theirs' } } };
  const copy = adapted(external, surroundings);
  expect(copy.volumes).toEqual({ data: { driver_opts: {}, labels: surroundings.labels } });
  expect(describeChanges(external, copy, () => undefined).join()).toContain('the external volume data starts empty');
});

describe('a host name of several services', () => {
  const services = {
    left: { networks: { a: { aliases: ['db'] } } },
    right: { networks: { b: { aliases: ['DB'] } } },
    onB: { networks: { b: null }, extra_hosts: ['own=10.9.9.9'] },
    onBoth: { networks: { b: null, a: null } },
    linking: { networks: { a: null, b: null }, links: ['right:db'] },
  };

  it.each([
    ['onB', 'right'],
    ['onBoth', 'left'],
    ['linking', 'right'],
  ])('leads %s to %s', (client, owner) => {
    expect([...scopedNames({ services }, client)]).toEqual([['db', [owner]]]);
  });

  it('is an extra host on Docker, and is refused if its service has no fixed address', () => {
    const copy = withScopedHosts({ services }, { left: '10.0.0.2', right: '10.0.0.3' }).project;
    expect(identityOf(copy, 'onB').extraHosts).toEqual(['own:10.9.9.9', 'db:10.0.0.3']);
    expect(() => withScopedHosts({ services }, { left: '10.0.0.2' })).toThrow('host name "db", which means right');
  });
});
