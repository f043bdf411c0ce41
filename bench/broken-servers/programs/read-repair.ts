/**
 * Registers on majorities, without a leader. A read writes the newest value back to a majority.
 * The bug: the read does not wait for that repair, so a later read can return an older value.
 */

import { openLog } from './files.ts';
import { call, configuration, serve } from './http.ts';

/** Of two versions, the one with the larger counter is newer. Values are unique, and break ties. */
interface Version {
  readonly key: string;
  readonly counter: number;
  readonly value: number | null;
}

const { hasBug, directory, index, hosts } = configuration();
const log = openLog<Version>(`${directory}/log`);
const versions = new Map(log.recovered.map((version) => [version.key, version]));
const majority = Math.floor(hosts.length / 2) + 1;

const compare = (a: Version, b: Version) => a.counter - b.counter || (a.value ?? 0) - (b.value ?? 0);
const newestOf = (found: readonly Version[]) => found.reduce((a, b) => (compare(a, b) >= 0 ? a : b));

function load({ key }: { key: string }): Version {
  return versions.get(key) ?? { key, counter: 0, value: null };
}

function store(version: Version): Version {
  if (compare(version, load(version)) > 0) {
    log.append(version);
    versions.set(version.key, version);
  }
  return version;
}

const replica = { load, store };

/** Asks all replicas, and resolves to the first responses that make a majority. */
function askMajority(path: keyof typeof replica, body: Version): Promise<Version[]> {
  return new Promise((resolve, reject) => {
    const responses = [replica[path](body)];
    const peers = hosts.filter((_, place) => place !== index);
    const calls = peers.map(async (host) => {
      responses.push(await call<Version>(host, path, body));
      if (responses.length === majority) resolve([...responses]);
    });
    void Promise.allSettled(calls).then(() => reject(new Error('no majority')));
  });
}

async function read({ key }: { key: string }): Promise<number | null> {
  const found = await askMajority('load', load({ key }));
  const newest = newestOf(found);
  if (found.some((version) => compare(version, newest) !== 0)) {
    const repair = askMajority('store', newest);
    if (hasBug) repair.catch(() => undefined);
    else await repair;
  }
  return newest.value;
}

async function write({ key, value }: { key: string; value: number }): Promise<void> {
  const { counter } = newestOf(await askMajority('load', load({ key })));
  await askMajority('store', { key, counter: counter + 1, value });
}

serve({ ...replica, read, write });
