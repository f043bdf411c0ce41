// What the scripts for programs with files share. They need Linux, and those that watch system calls need strace.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, globSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePort, host } from './servers.mjs';

// Each folder and server is cleaned up by a listener of its own.
process.setMaxListeners(0);

/** It is removed when the script ends. */
export function newFolder() {
  const folder = mkdtempSync(join(tmpdir(), 'finding-'));
  process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

export function buildGo(source) {
  const program = join(newFolder(), 'server');
  execFileSync('go', ['build', '-o', program, '.'], { cwd: source, stdio: 'inherit' });
  return program;
}

const cases = import.meta.dirname;
const install = (program, ...words) => execFileSync(program, words, { cwd: cases, stdio: ['ignore', 2, 2] });

/** Builds the crate in this folder of `cases`, and returns the path of its program. */
export function buildRust(folder, name) {
  install('cargo', 'build', '--quiet', '--release', '--locked', '--manifest-path', `${folder}/Cargo.toml`);
  return join(cases, folder, 'target/release', name);
}

/** Installs requirements.txt into `.venv`, and returns the path of its Python. */
export function installPython() {
  if (!existsSync(`${cases}/.venv`)) install('python3', '-m', 'venv', '.venv');
  install('.venv/bin/pip', 'install', '--quiet', '--requirement', 'requirements.txt');
  return `${cases}/.venv/bin/python`;
}

/** Puts the libraries of pom.xml, and the classes of all programs in Java, into `target`. */
export function buildJava() {
  if (!existsSync(`${cases}/target/dependency`))
    install('mvn', '--batch-mode', '--quiet', 'dependency:copy-dependencies');
  install('javac', '-cp', 'target/dependency/*', '-d', 'target/classes', ...globSync('*/*.java', { cwd: cases }));
}

const isOpen = (port) =>
  new Promise((resolve) => {
    const socket = connect(port, host, () => (socket.destroy(), resolve(true))).on('error', () => resolve(false));
  });

/**
 * Starts a server, which gets its address in the variable ADDRESS. Resolves when it listens or has ended. `error` is
 * null in the first case, and what it has printed in the second.
 */
export async function start([program, ...words], cwd, port) {
  port ??= await freePort();
  const env = { ...process.env, ADDRESS: `${host}:${port}` };
  const child = spawn(program, words, { cwd, env, detached: true, stdio: ['ignore', 'ignore', 'pipe'] });
  let [printed, hasEnded] = ['', false];
  child.stderr.on('data', (text) => (printed += text));
  const ended = once(child, 'close').then(() => (hasEnded = true));
  const kill = () => ((child.exitCode ?? child.signalCode) === null && process.kill(-child.pid, 'SIGKILL'), ended);
  process.on('exit', kill);
  while (!hasEnded && !(await isOpen(port))) await sleep(20);
  const request = async (method, path) => (await fetch(`http://${host}:${port}/${path}`, { method })).text();
  return {
    ...{ kill, ended, error: hasEnded ? printed.trim().replaceAll(/\s+/g, ' ') : null },
    read: (key) => request('GET', key),
    async write(key, value) {
      const error = await request('PUT', `${key}/${value}`);
      if (error !== '') throw new Error(error);
    },
  };
}

/** `command` runs the given one under strace. `calls(file)` lists the writes and syncs of a file so far, by name. */
export function watched(command) {
  const log = join(newFolder(), 'calls');
  return {
    command: ['strace', '-f', '-y', '-o', log, '-e', 'trace=/write,/sync', ...command],
    calls: (file) =>
      readFileSync(log, 'utf8')
        .split('\n')
        .flatMap((line) => (line.includes(`/${file}>`) ? /(\w+)\(/.exec(line)[1] : [])),
  };
}

/** The words before a command that make strace kill it, just before a thread's nth such system call on this file. */
export const killedAt = (call, file, nth = 1) => [
  'strace',
  '-f',
  '-qq',
  '-P',
  file,
  '-e',
  `trace=${call}`,
  '-e',
  `inject=${call}:signal=KILL:when=${nth}`,
];

/** Delays these system calls of a running process, on any file or on this one. Returns the function that ends this. */
export function delayCalls(pid, calls, delayMs, file) {
  const words = ['-f', '-qq', '-p', pid, '-e', `trace=${calls}`, '-e', `inject=${calls}:delay_enter=${delayMs}ms`];
  if (file !== undefined) words.push('-P', file);
  const strace = spawn('strace', words, { stdio: 'ignore' });
  const closed = once(strace, 'close');
  return () => (strace.kill(), closed);
}

/**
 * A real file system on a loop device, with its default options. Needs root. `cutPower` keeps only what the kernel has sent to
 * the device; kill the programs that use it first.
 */
export function newDisk(type = 'ext4') {
  const parent = newFolder();
  const [image, copy, folder] = ['image', 'copy', 'mounted'].map((name) => join(parent, name));
  const mount = () => execFileSync('mount', ['--mkdir', '-o', 'loop', image, folder]);
  execFileSync('truncate', ['--size=1G', image]);
  execFileSync(`mkfs.${type}`, ['-q', image]);
  mount();
  process.prependListener('exit', () => execFileSync('umount', ['--lazy', folder]));
  return {
    folder,
    sync: () => execFileSync('sync', ['--file-system', folder]),
    cutPower() {
      execFileSync('cp', [image, copy]);
      execFileSync('umount', [folder]);
      renameSync(copy, image);
      mount();
    },
  };
}

/**
 * A real ext4 whose device fails all writes between `fail` and `heal`. Its journal is on another device, so that only the
 * contents of files are hit, as by a bad sector. Needs root. Stop the programs that use it before `reboot`.
 */
export function newFailingDisk() {
  const run = (program, ...words) => execFileSync(program, words, { encoding: 'utf8' }).trim();
  // A loop device can't write to an image on ext4 that is immutable.
  const { folder: images } = newDisk();
  const [data, journal] = ['data', 'journal'].map((name) => {
    run('truncate', '--size=400M', join(images, name));
    return run('losetup', '--find', '--show', join(images, name));
  });
  const folder = newFolder();
  process.prependListener('exit', () => {
    run('losetup', '--detach', data, journal);
    run('umount', '--lazy', folder);
  });
  run('mkfs.ext4', '-q', '-b', '4096', '-O', 'journal_dev', journal, '8192');
  run('mkfs.ext4', '-q', '-b', '4096', '-E', 'lazy_itable_init=0', '-J', `device=${journal}`, data);
  run('mount', data, folder);
  return {
    folder,
    fail() {
      run('sync', '--file-system', folder);
      run('chattr', '+i', join(images, 'data'));
    },
    heal: () => run('chattr', '-i', join(images, 'data')),
    reboot() {
      run('umount', folder);
      run('mount', data, folder);
    },
  };
}
