/**
 * All that the programs of a simulated run get of the real machine's files. It decides at which paths they see them,
 * and records what they have used, for `clew pack`.
 */

import { hash, randomUUID } from 'node:crypto';
import { realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { attempt } from '../../core/errors.ts';
import { packageRoot } from '../../core/package.ts';
import type { Listings } from '../cluster.ts';
import { treeOf } from '../nodejs/packages.ts';
import { isWithin } from '../../core/paths.ts';
import { packedSource, type UnpackedFiles } from './packed.ts';
import {
  fixedTimeMs,
  isOwn,
  machineSource,
  plainDirectory,
  portableSource,
  type FileSource,
  type RealEntry,
} from './source.ts';

/** Where programs see the project. */
export const projectPath = '/project';
/** Where they see what `go run` has built. The real folder differs between users. */
export const buildsPath = '/go-run';

/** Such a folder is more than a project, so its paths in a command line must stay as they are. */
const systemFolder = /^\/(?:tmp|usr|etc|var|var\/tmp|root|home|opt|run|nodes)?$/;

export interface RealFilesOptions {
  /** The module that defines the system. */
  readonly module: string;
  /** Absent for a run that is never replayed elsewhere, such as a scripted test: programs see the machine as it is. */
  readonly portable?: {
    /** False where Node.js programs run: their loader resolves real paths. */
    readonly movesProject: boolean;
    /** They replace the names that these folders have now. */
    readonly listings?: Listings | undefined;
    /** It replaces this machine. */
    readonly pack?: UnpackedFiles | undefined;
  };
  /** No result of an earlier run is reused, so that `used` is complete. */
  readonly isRecording?: boolean;
}

export interface ShownEntry extends RealEntry {
  /** The file of this machine that has the contents. */
  readonly content: string;
}

/** The real files as one simulated disk sees them. */
export interface LowerLayer {
  /** Inode numbers must not depend on which real files were looked up. */
  readonly isPortable: boolean;
  entry(path: string): ShownEntry | null;
  /** The names in a folder. `recorded` is the kind of a name that a recorded listing has, and the folder may lack. */
  list(folder: string): readonly { readonly name: string; readonly recorded?: 'file' | 'directory' }[];
  noteRead(content: string): void;
}

/** By real paths. */
export interface UsedFiles {
  readonly entries: Map<string, RealEntry>;
  readonly listings: Map<string, readonly string[]>;
  readonly read: Set<string>;
  readonly found: Map<string, readonly string[]>;
}

export class RealFiles {
  /** The root of the project on this machine. */
  readonly project: string;
  /** Runs with the same id see the same files, as long as those don't change. */
  readonly id: string;
  readonly used: UsedFiles = { entries: new Map(), listings: new Map(), read: new Set(), found: new Map() };
  readonly #source: FileSource;
  readonly #isPortable: boolean;
  readonly #isMoved: boolean;
  readonly #packFolder: string | undefined;
  /** The paths by which a definition or a compiled program may name the project. */
  readonly #roots: readonly string[];
  readonly #pattern: RegExp;
  readonly #listings: Listings;
  /** The real folder of each folder that is shown elsewhere. */
  readonly #moved = new Map<string, string>();
  /** For the contents of each file, the path at which programs see it. */
  readonly #shownPaths = new Map<string, string>();

  constructor({ module, portable, isRecording = false }: RealFilesOptions) {
    const { movesProject = false, listings = {}, pack } = portable ?? {};
    const named = treeOf(module);
    const project = portable === undefined ? named : attempt(() => realpathSync(named), named);
    const isInTheWay = (path: string): boolean => isWithin(path, projectPath) && !isWithin(projectPath, path);
    const canMove =
      pack?.index.isMoved ??
      !(systemFolder.test(project) || isInTheWay(project) || (project !== projectPath && isInTheWay(packageRoot)));
    this.project = project;
    this.id = isRecording ? randomUUID() : JSON.stringify([portable !== undefined, listings, pack?.folder]);
    this.#isPortable = portable !== undefined;
    this.#isMoved = movesProject && canMove;
    this.#listings = listings;
    this.#packFolder = pack?.folder;
    this.#roots = [...new Set([project, named, pack?.index.project ?? project])];
    const roots = this.#roots
      .toSorted((a, b) => b.length - a.length)
      .map((root) => root.replaceAll(/[^\w/]/g, (one) => (one < '\x80' ? `\\${one}` : one)));
    // At the start of a word, of an item in a list or of a URL's path, or after an option such as -I.
    this.#pattern = new RegExp(
      String.raw`(?<=^|[^\w./~-]|file://|(?:^|\s)-[A-Za-z])(?:${roots.join('|')})(?![\w.~+@-])((?:/[^\s:,;"']*)?)`,
      'g',
    );
    if (this.#isMoved) this.#moved.set(projectPath, project);
    if (pack !== undefined) this.#source = packedSource(pack, project);
    else this.#source = portable === undefined ? machineSource : portableSource(project, this.#isMoved);
  }

  get isMoved(): boolean {
    return this.#isMoved;
  }
  /** The folders of the project that programs can read. */
  get shownFolders(): readonly string[] {
    return [...this.#roots, ...this.#moved.keys()];
  }

  /** The text with `/project` for the project's path, whether or not programs see it there. */
  withoutProject(text: string): string {
    return text.replace(this.#pattern, (all, rest: string) =>
      isWithin(join(this.project, rest), this.project) ? projectPath + rest : this.#outside(all),
    );
  }
  /** A path such as `PROJECT/../bin`. In a pack, the project lies in a copy of its original parents. */
  #outside(path: string): string {
    return join(path.replace(this.project, () => this.#roots.at(-1) ?? ''));
  }
  /** An argument, a variable or a configuration file, with the paths that programs see. */
  shown(text: string): string {
    return this.#isMoved ? this.withoutProject(text) : text;
  }
  shownValues(texts: Readonly<Record<string, string>>): Record<string, string> {
    return Object.fromEntries(Object.entries(texts).map(([name, text]) => [name, this.shown(text)]));
  }
  /** Shows an executable that Clew has built, and returns its path for programs. `key` stands for its source. */
  showBuild(executable: string, key: string): string {
    if (!this.#isPortable) return executable;
    const folder = join(buildsPath, hash('sha256', key).slice(0, 8));
    this.#moved.set(folder, dirname(executable));
    return join(folder, basename(executable));
  }
  /** The real path of one that programs see. */
  realPath(path: string): string {
    for (const [shown, real] of this.#moved) if (isWithin(path, shown)) return real + path.slice(shown.length);
    return path;
  }
  /** The file of this machine with the contents of the real `path`, for what Clew reads on behalf of a program. */
  read(path: string): string {
    const real = attempt(() => realpathSync(path), path);
    // Each link on the way adds its target, so that a pack has the whole chain.
    const names = new Set([real, path]);
    for (const name of names) {
      for (let at = name; at !== dirname(at); at = dirname(at)) {
        const folder = attempt(() => realpathSync(dirname(at)), dirname(at));
        const target = this.#entry(join(folder, basename(at)))?.target;
        if (target !== undefined) names.add(resolve(folder, target));
      }
    }
    this.used.read.add(real);
    return this.contentOf(path);
  }
  /** The same for what only a report quotes. */
  contentOf(path: string): string {
    return this.#source.contentOf(path);
  }
  /** The path at which programs have seen these contents. */
  shownPathOf(content: string): string {
    return this.#shownPaths.get(content) ?? content;
  }
  /** How a plan records a path that programs see. */
  recordedPath(path: string): string {
    return this.#isPortable ? this.withoutProject(path) : path;
  }
  /** The real path of one that a plan records. */
  localPath(recorded: string): string {
    const isInProject = this.#isPortable && isWithin(recorded, projectPath);
    return isInProject ? join(this.project, recorded.slice(projectPath.length)) : this.realPath(recorded);
  }
  has(recorded: string): boolean {
    return attempt(() => this.#source.entry(this.localPath(recorded)) !== null, false);
  }
  /** The result that a pack has for a search of installed programs. Otherwise search, and pass the result to `noteFound`. */
  found(key: string): readonly string[] | undefined {
    // Files outside the project are below the pack's folder, too.
    const original = this.#packFolder === undefined ? key : key.replaceAll(this.#packFolder, '');
    return this.#source.found(this.withoutProject(key)) ?? this.#source.found(this.withoutProject(original));
  }
  noteFound(key: string, paths: readonly string[]): readonly string[] {
    this.used.found.set(this.withoutProject(key), paths);
    return paths;
  }
  find(key: string, search: () => readonly string[]): readonly string[] {
    return this.noteFound(key, this.found(key) ?? search());
  }

  /** The names that programs get for a folder, sorted. In one of the project's own, those of folders end with a slash. */
  listing(folder: string): readonly string[] {
    const real = this.realPath(folder);
    const isSeen = (name: string): boolean => !this.#isPortable || this.used.entries.has(join(real, name));
    if (!this.isOwnFolder(folder)) return this.#source.names(real).filter(isSeen).toSorted();
    const kindOf = (name: string) => attempt(() => this.#source.entry(join(real, name))?.kind, undefined);
    const withKind = (name: string): readonly string[] => {
      const kind = kindOf(name);
      return kind === undefined ? [] : [kind === 'directory' ? `${name}/` : name];
    };
    return this.#recorded(folder) ?? this.#source.names(real).flatMap(withKind).toSorted();
  }
  isOwnFolder(folder: string): boolean {
    return this.#isPortable && isOwn(this.project, this.realPath(folder));
  }
  #recorded(folder: string): readonly string[] | undefined {
    return this.#listings[this.withoutProject(folder)];
  }
  #entry(real: string): RealEntry | null {
    const entry = this.#source.entry(real);
    if (entry !== null) this.used.entries.set(real, entry);
    return entry;
  }

  /** `seesRealProject`: Node.js code runs on this disk. Elsewhere the project's real path is a link to where it is shown. */
  lowerLayer(seesRealProject: boolean): LowerLayer {
    /** A JVM uses its class archive only with jars of the recorded times, which it may have listed before it opens the archive. */
    let hasClassArchive = false;
    const links = this.#isMoved && !seesRealProject ? this.#roots.filter((root) => root !== projectPath) : [];
    const entry = (path: string): ShownEntry | null => {
      if (links.includes(path)) return { ...plainDirectory, kind: 'link', target: projectPath, content: path };
      if (this.#isPortable && path === buildsPath) return { ...plainDirectory, content: path };
      const real = this.realPath(path);
      const found = this.#entry(real);
      if (found === null) return null;
      const content = this.#source.contentOf(real);
      if (found.kind === 'link') {
        const isAsItIs = seesRealProject && real === path;
        return { ...found, content, target: isAsItIs ? (found.target ?? '') : this.shown(found.target ?? '') };
      }
      if (real !== path || content !== real) this.#shownPaths.set(content, path);
      hasClassArchive ||= /\.(?:jsa|aot)$/.test(path) && !path.includes('/lib/server/');
      if (!this.#isPortable || !path.endsWith('.jar')) return { ...found, content };
      return {
        ...found,
        content,
        get mtimeMs() {
          return hasClassArchive ? found.mtimeMs : fixedTimeMs;
        },
      };
    };
    const list: LowerLayer['list'] = (folder) => {
      const real = this.realPath(folder);
      const recorded = this.#recorded(folder);
      const names = recorded?.map((name) => name.replace(/\/$/, '')) ?? this.#source.names(real);
      this.used.listings.set(real, names);
      if (recorded === undefined) return names.map((name) => ({ name }));
      return names.map((name, i) => ({ name, recorded: name === recorded[i] ? 'file' : 'directory' }));
    };
    return { isPortable: this.#isPortable, entry, list, noteRead: (content) => void this.used.read.add(content) };
  }
}
