// What the scripts for etcd share.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { newFolder } from './programs.mjs';
import { freePort, host } from './servers.mjs';

/** The program that the variable ETCD names. Without it, Go builds this version. */
export function etcdProgram(version) {
  if (process.env.ETCD !== undefined) return process.env.ETCD;
  const cwd = newFolder();
  const server = 'go.etcd.io/etcd/server/v3';
  for (const words of [
    ['mod', 'init', 'finding'],
    ['get', `${server}@v${version}`],
    ['build', '-o', 'etcd', server],
  ])
    execFileSync('go', words, { cwd, stdio: ['ignore', 2, 2] });
  return `${cwd}/etcd`;
}

export const newUrl = async () => `http://${host}:${await freePort()}`;

/** A member has a `name`, a `folder`, and the URLs `client` and `peer`. If it has a `proxy`, its peers call that URL. */
export function startMember(program, member, members) {
  const flags = {
    name: member.name,
    'data-dir': `${member.folder}/data`,
    'listen-client-urls': member.client,
    'advertise-client-urls': member.client,
    'listen-peer-urls': member.peer,
    'initial-advertise-peer-urls': member.proxy ?? member.peer,
    'initial-cluster': members.map(({ name, peer, proxy = peer }) => `${name}=${proxy}`).join(),
  };
  member.child = spawn(
    program,
    Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`),
    { stdio: 'ignore' },
  );
  member.exited = once(member.child, 'exit');
}

export function kill({ child, exited }) {
  child.kill('SIGKILL');
  return exited;
}
