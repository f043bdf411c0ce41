// @module-tag symlinks

import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { UsageError } from '../../../src/core/errors.ts';
import {
  moduleRecords,
  trustedExtensions,
  trustedReference,
  type ModuleKind,
  type Source,
} from '../../../src/runner/resolve/modules.ts';

const before = process.cwd();
let folder: string;
/** Inside `folder`, with this process in it. */
let project: string;

const good = 'export const system = { name: "mine" };\n';
const hash = (text: string): string => createHash('sha256').update(text).digest('hex');

function write(path: string, text = good): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

beforeAll(() => {
  folder = realpathSync(mkdtempSync(join(tmpdir(), 'clew-modules-')));
  project = join(folder, 'project');
  write(join(project, 'package.json'), '{}');
  write(join(project, 'mine.ts'));
  write(join(project, 'systems/mine.ts'));
  write(join(project, 'deploy.ts'), 'throw new Error("deployed");\n');
  write(join(project, 'types.ts'), 'export type system = string;\n');
  write(join(project, 'workload.ts'), 'const bank = 1;\nexport { bank as workload };\n');
  write(join(project, 'sent/run/test.json'), '{}');
  write(join(project, 'sent/payload.ts'));
  write(join(project, 'sent/run/payload.ts'));
  write(join(folder, 'outside.ts'));
  symlinkSync(join(folder, 'outside.ts'), join(project, 'link.ts'));
  symlinkSync(join(project, 'sent'), join(project, 'also-sent'));
  process.chdir(project);
});
afterAll(() => {
  process.chdir(before);
  rmSync(folder, { recursive: true, force: true });
});

const decide = (reference: string, more: Partial<Source> = {}, kind: ModuleKind = 'system'): Promise<string> =>
  trustedReference(kind, reference, {
    modules: { [reference]: { path: reference.replace(/^\.\//, ''), sha256: hash(good) } },
    source: 'sent/run',
    ...more,
  });

describe('a reference that comes from a file', () => {
  it('is unchanged if it is a bundled name', async () => {
    expect(await decide('raft', { modules: undefined })).toBe('raft');
  });

  it('is loaded when it is a module of this project that has not changed', async () => {
    expect(await decide('./mine.ts')).toBe('./mine.ts');
    expect(await decide('systems/mine.ts')).toBe('systems/mine.ts');
    const modules = {
      './workload.ts': { path: 'workload.ts', sha256: hash('const bank = 1;\nexport { bank as workload };\n') },
    };
    expect(await decide('./workload.ts', { modules }, 'workload')).toBe('./workload.ts');
  });

  it('is found from another directory of the project, and where another checkout recorded it', async () => {
    const modules = { '/home/somebody/project/mine.ts': { path: 'mine.ts', sha256: hash(good) } };
    expect(await decide('/home/somebody/project/mine.ts', { modules })).toBe('./mine.ts');
    process.chdir(join(project, 'systems'));
    try {
      expect(await decide('./mine.ts', { source: '../sent/run' })).toBe('../mine.ts');
    } finally {
      process.chdir(project);
    }
  });

  const record = (path: unknown, sha256: unknown = hash(good)) => ({ './mine.ts': { path, sha256 } });
  const refused: readonly (readonly [what: string, reference: string, modules: unknown, why: string])[] = [
    ['was recorded without its content', './mine.ts', undefined, 'no hash of its content was recorded'],
    ['has a record of the wrong form', './mine.ts', record(7), 'no hash of its content was recorded'],
    [
      'has a record in the prototype only',
      './mine.ts',
      Object.create(record('mine.ts')),
      'no hash of its content was recorded',
    ],
    ['has changed', './mine.ts', record('mine.ts', hash('export {}')), 'it has changed since the run'],
    ['is gone', './mine.ts', record('gone.ts'), 'there is no file gone.ts here'],
    ['is a directory', './mine.ts', record('systems'), 'there is no file systems here'],
    ['lies beside the run', './mine.ts', record('sent/payload.ts'), 'may have come with it'],
    ['lies in the run', './mine.ts', record('sent/run/payload.ts'), 'may have come with it'],
    ['lies beside the run by way of a link', './mine.ts', record('also-sent/payload.ts'), 'may have come with it'],
    ['is above the project', './mine.ts', record('../outside.ts'), 'outside the present project'],
    [
      'is above the project in a roundabout way',
      './mine.ts',
      record('systems/../../outside.ts'),
      'outside the present',
    ],
    ['is a link out of the project', './mine.ts', record('link.ts'), 'it is a link to a place outside'],
    ['is absolute', './mine.ts', record(join(tmpdir(), 'outside.ts')), 'outside the present project'],
    ['is the project itself', './mine.ts', record('.'), 'outside the present project'],
    ['is a file URL', './mine.ts', record('file:///etc/passwd'), 'there is no file'],
    ['is code in a URL', 'data:text/javascript,throw 1', undefined, 'no hash of its content was recorded'],
    ['is code in a URL, recorded', './mine.ts', record('data:text/javascript,throw 1'), 'there is no file'],
    ['is on the web', 'https://example.org/system.js', undefined, 'no hash of its content was recorded'],
    ['is a module of Node', 'node:fs/promises', undefined, 'no hash of its content was recorded'],
    ['is in a package', 'package/system', undefined, 'no hash of its content was recorded'],
    [
      'was not written for this',
      './mine.ts',
      record('deploy.ts', hash('throw new Error("deployed");\n')),
      'it does not export "system"',
    ],
    [
      'exports only a type of that name',
      './mine.ts',
      record('types.ts', hash('export type system = string;\n')),
      'it does not export',
    ],
  ];
  it.each(refused)('is refused when it %s', async (_, reference, modules, why) => {
    const decision = decide(reference, { modules });
    await expect(decision).rejects.toThrow(UsageError);
    await expect(decision).rejects.toThrow(why);
    await expect(decision).rejects.toThrow('name it yourself: --system <path>');
  });

  it('is refused where the run itself is the project, or there is none', async () => {
    write(join(project, 'sent/run/package.json'), '{}');
    const modules = record('payload.ts');
    try {
      process.chdir(join(project, 'sent/run'));
      await expect(decide('./mine.ts', { modules, source: '.' })).rejects.toThrow('may have come with it');
      process.chdir(folder);
      await expect(decide('./mine.ts', { modules })).rejects.toThrow('there is no project here');
    } finally {
      process.chdir(project);
    }
  });
});

describe('the record of a run', () => {
  it('names modules of the project by path and content, and nothing else', async () => {
    const faults = ['kill', './systems/mine.ts', '../outside.ts'];
    expect(await moduleRecords({ system: 'raft', workload: null, faults })).toEqual({
      modules: { './systems/mine.ts': { path: 'systems/mine.ts', sha256: hash(good) } },
    });
    expect(await moduleRecords({ system: 'raft', workload: 'register', faults: [] })).toEqual({});
  });
});

describe('the modules of a run', () => {
  const hostile = { system: './mine.ts', workload: './workload.ts', faults: ['kill', './sent/payload.ts'] };

  it('are refused if any one of them is', async () => {
    await expect(trustedExtensions(hostile, 'sent/run', {})).rejects.toThrow('--faults <path>');
    const faults = ['./mine.ts'];
    await expect(trustedExtensions({ ...hostile, faults: ['kill'] }, 'sent/run', {})).rejects.toThrow(
      '--system <path>',
    );
    await expect(trustedExtensions(hostile, 'sent/run', { system: 'raft', faults })).rejects.toThrow(
      '--workload <path>',
    );
  });

  it('are replaced by those on the command line, while bundled faults are kept', async () => {
    const named = { system: '../outside.ts', workload: 'register', faults: ['./mine.ts'] };
    expect(await trustedExtensions(hostile, 'sent/run', named)).toEqual({
      system: '../outside.ts',
      workload: 'register',
      faults: ['kill', './mine.ts'],
    });
  });
});
