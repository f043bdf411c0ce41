/**
 * OpenLDAP with three providers, each of which takes writes. A register is one entry, and so is each element of a set.
 * Run `npm ci` in this folder first. OPENLDAP_ROOT names the folder of a slapd package that is unpacked, not installed.
 */

import { existsSync, globSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { defineSystem, Refused } from 'clew/system';
import { AlreadyExistsError, Attribute, Change, Client, NoSuchObjectError } from 'ldapts';

const root = process.env.OPENLDAP_ROOT ?? '';
const base = 'o=test';
const admin = `cn=admin,${base}`;
const urlOf = ({ host }) => `ldap://${host}:3890`;

const consumerOf = (peer) =>
  `syncrepl rid=${peer.index + 1} provider=${urlOf(peer)} searchbase=${base} type=refreshAndPersist retry="1 +"
  bindmethod=simple binddn=${admin} credentials=test network-timeout=2 timeout=2 keepalive=2:2:1`;

/** A build from source has its modules within it. */
const modulesIn = (folder) =>
  existsSync(folder) ? [`modulepath ${folder}`, 'moduleload back_mdb', 'moduleload syncprov'] : [];

const configOf = ({ index, directory, nodes }) => [
  `include ${root}/etc/ldap/schema/core.schema`,
  ...modulesIn(`${root}/usr/lib/ldap`),
  `serverID ${index + 1}`,
  'sizelimit unlimited',
  'loglevel 0',
  'database mdb',
  'maxsize 268435456',
  `suffix ${base}`,
  `rootdn ${admin}`,
  'rootpw test',
  `directory ${directory}`,
  'index objectClass,entryCSN,entryUUID,ou eq',
  ...nodes.filter((peer) => peer.index !== index).map(consumerOf),
  'multiprovider on',
  'overlay syncprov',
  'syncprov-checkpoint 100 10',
  'syncprov-sessionlog 100',
];

async function connect(node) {
  const ldap = new Client({ url: urlOf(node), connectTimeout: 2000 });
  await ldap.bind(admin, 'test');
  return ldap;
}

async function client(node) {
  const ldap = await connect(node);
  const create = (cn, key, value) =>
    ldap.add(`cn=${cn},${base}`, { objectClass: 'device', cn, ou: key, description: `${value}` }).catch((error) => {
      throw error instanceof AlreadyExistsError ? new Refused('another client has created the entry') : error;
    });
  return {
    async read(key) {
      const { searchEntries } = await ldap.search(base, { filter: `(ou=${key})` });
      const values = searchEntries.map(({ description }) => Number(description));
      return key.startsWith('set') ? values : (values[0] ?? null);
    },
    async write(key, value) {
      const modification = new Attribute({ type: 'description', values: [`${value}`] });
      await ldap.modify(`cn=${key},${base}`, new Change({ operation: 'replace', modification })).catch((error) => {
        if (error instanceof NoSuchObjectError) return create(key, key, value);
        throw error;
      });
    },
    add: (key, element) => create(`${key}-${element}`, key, element),
    close: () => ldap.unbind(),
  };
}

export const system = defineSystem({
  name: 'openldap',
  sizes: [3],
  family: 'leaderless',
  consistency: 'eventual',
  workloads: ['register', 'set'],
  recognizableValues: true,
  // Timestamps decide its conflicts, so it needs synchronized clocks.
  excludedFaults: ['clock'],
  settlesWithinS: 20,
  install: 'apt-get install slapd',
  versionCommand: () => ['slapd', '-VV'],
  files: (node) => ({ 'slapd.conf': `${configOf(node).join('\n')}\n` }),
  run: (node) => ({
    command: [`${root}/usr/sbin/slapd`, '-f', 'slapd.conf', '-h', urlOf(node), '-d', 'none'],
    env: { LD_LIBRARY_PATH: globSync(`${root}/usr/lib/*-linux-gnu`).join(':') },
  }),
  port: 3890,
  async setup(nodes) {
    const all = await Promise.all(nodes.map(connect));
    await all[0].add(base, { objectClass: 'organization', o: 'test' });
    for (const ldap of all) {
      while ((await ldap.search(base).catch(() => null)) === null) await sleep(200);
      await ldap.unbind();
    }
  },
  client,
});
