import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { buildProgram } from '../../src/cluster/go/build.ts';
import { simulated } from '../sim/nodejs/programs.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { inRepository, withGo } from './go.ts';

const root = temporaryFolder('go-build');
afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

function project(name: string, files: Record<string, string>): string {
  for (const [file, text] of Object.entries({ 'go.mod': 'module shop\ngo 1.27\n', ...files })) {
    mkdirSync(dirname(join(root, name, file)), { recursive: true });
    writeFileSync(join(root, name, file), text);
  }
  return join(root, name);
}
function build(folder: string, target = '.'): Promise<string> {
  vi.stubEnv('XDG_CACHE_HOME', root);
  vi.stubEnv('GOCACHE', goCache());
  return buildProgram({ folder, flags: [], targets: [target], env: {} }, 'wasm');
}
const usual = { ...process.env };
const goCache = (): string => execFileSync('go', ['env', 'GOCACHE'], { env: usual }).toString().trim();
const printing = (text: string): string => `package main\nfunc main() { println(${text}) }\n`;

withGo('a build for the simulator', () => {
  it('is cached until a source file changes, and a cache hit does not need go', async () => {
    const folder = project('kept', { 'main.go': printing('word'), 'word.go': 'package main\nvar word = "one"\n' });
    const path = await build(folder);
    const builtMs = statSync(path).mtimeMs;
    mkdirSync(join(folder, 'store'));
    expect(statSync(await build(folder)).mtimeMs).toBe(builtMs);
    expect((await simulated([path])).lines).toEqual(['one']);
    writeFileSync(join(folder, 'more.go'), 'package main\nfunc init() { word = "two" }\n');
    expect((await simulated([await build(folder)])).lines).toEqual(['two']);
  });

  it('gives the same program in another folder, so that a seed gives the same run there', async () => {
    const files = {
      'main.go': 'package main\nimport "shop/unix"\nfunc main() { unix.Print() }\n',
      // Clew names the folder of such a file in a line directive.
      'unix/print_linux.go': 'package unix\nfunc Print() { println(1) }\n',
    };
    const [one, other] = [project('one', files), project('another', files)];
    expect(readFileSync(await build(one)).equals(readFileSync(await build(other)))).toBe(true);
  });

  it('uses libraries from vendor/ and go.work, including bbolt', { tags: ['exhaustive'] }, async () => {
    for (const [name, words] of [
      ['vendored', 'mod vendor'],
      ['workspace', 'work init .'],
    ] as const) {
      const folder = join(root, name);
      cpSync(inRepository('examples/go/raftkv'), folder, { recursive: true });
      execFileSync('go', words.split(' '), { cwd: folder, stdio: 'pipe' });
      const { lines } = await simulated([await build(folder), 'n1', 'n1=10.0.0.1'], { seconds: 2 });
      expect(lines.join('\n')).toContain('entering leader state');
    }
  });

  it("reports the Go compiler's own error message", async () => {
    const folder = project('wrong', { 'main.go': printing('nothing'), 'lib/lib.go': 'package lib\n' });
    await expect(build(folder)).rejects.toThrow(/^"go run \." does not build:\n[^]*main\.go:2:\d+: undefined: nothing/);
    await expect(build(folder, './lib')).rejects.toThrow('shop/lib is not a main package');
    await expect(build(folder, './none')).rejects.toThrow(/does not build:\n.*none/);
  });

  it('names the package that needs cgo', async () => {
    const folder = project('cgo', {
      'main.go': 'package main\nimport "shop/fast"\nfunc main() { fast.Add() }\n',
      'fast/fast.go': 'package fast\nimport "C"\nfunc Add() {}\n',
    });
    await expect(build(folder)).rejects.toThrow('the package shop/fast, which shop imports, needs cgo');
  });

  it('builds a package that has no files for WebAssembly from those for Linux, or else for BSD', async () => {
    const folder = project('unix', {
      'main.go': 'package main\nimport ("shop/disk"; "shop/name")\nfunc main() { println(disk.Kind(), name.Of()) }\n',
      'disk/disk.go': 'package disk\nfunc Kind() string { return kind }\n',
      'disk/disk_linux.go': 'package disk\nimport "syscall"\nvar kind, _ = "linux", syscall.EpollWait\n',
      'disk/bsd.go': '// +build freebsd darwin\n\npackage disk\nimport "shop/deep"\nvar kind = deep.Kind\n',
      // Only the second try imports this package, and all its files are excluded.
      'deep/deep.go': '//go:build unix\n\npackage deep\nconst Kind = "bsd"\n',
      // This package compiles, but without the function that main calls.
      'name/name.go': 'package name\n',
      'name/name_linux.go':
        'package name\nimport "runtime"\nfunc Of() string { _, file, _, _ := runtime.Caller(0); return file }\n',
    });
    expect((await simulated([await build(folder)])).lines).toEqual(['bsd shop/name/name_linux.go']);
    writeFileSync(join(folder, 'deep/deep.go'), '//go:build unix\n\npackage deep\nconst Kind = "changed"\n');
    expect((await simulated([await build(folder)])).lines).toEqual(['changed shop/name/name_linux.go']);
  });

  it('names the system call that a package lacks, and says what to do', async () => {
    const folder = project('epoll', {
      'main.go': 'package main\nimport "shop/poll"\nfunc main() { poll.Wait(0, nil, 0) }\n',
      'poll/poll_linux.go': 'package poll\nimport "syscall"\nvar Wait = syscall.EpollWait\n',
    });
    await expect(build(folder)).rejects.toThrow(
      /shop\/poll, which shop imports, .* files for Unix: the simulator has no syscall\.EpollWait\n[^]*poll_linux\.go:3[^]*--cluster netns/,
    );
  });

  it('names the packages that start programs or load plugins', async () => {
    const told = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    const main =
      'package main\nimport ("os/exec"; "plugin")\nfunc main() { exec.Command("ls").Run(); plugin.Open("a") }\n';
    await build(project('starts', { 'main.go': main }));
    expect(told.mock.calls.flat().filter((line) => String(line).startsWith('note:'))).toEqual([
      "note: in the simulator shop can't start programs (os/exec), needed by shop\n",
      "note: in the simulator shop can't load plugins, needed by shop\n",
    ]);
  });
});

it('a build reports that Go is not installed', async () => {
  vi.stubEnv('PATH', root);
  const source = { folder: root, flags: [], targets: ['.'], env: {} };
  await expect(buildProgram(source, 'wasm')).rejects.toThrow('"go run ." needs Go, and there is no program "go"');
});
