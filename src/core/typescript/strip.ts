/**
 * Compiles TypeScript to JavaScript. Plain types are replaced by blanks, as in Node. Anything more that tsconfig.json
 * requires is done by the project's own compiler, or by esbuild where the result is the same.
 */

import { createRequire, SourceMap, stripTypeScriptTypes, type SourceMapPayload } from 'node:module';
import realProcess from 'node:process';
import type * as esbuild from 'esbuild';
import type * as typescript from 'typescript';
import { attempt, UsageError } from '../errors.ts';
import { kept } from '../disk-cache.ts';
import { tsconfigOf, type CompilerOptions, type Tsconfig } from './tsconfig.ts';

export interface JavaScript {
  readonly text: string;
  /** Maps a position in `text` to the source. Lines and columns count from 1. */
  before(line: number, column: number): readonly [line: number, column: number];
  /** Whether the compiler has made it CommonJS. */
  readonly isScript: boolean;
}

/** `isModule`: package.json or the name of the file says that it is an ES module. */
export function withoutTypes(path: string, source: string, isModule: boolean): JavaScript {
  const config = tsconfigOf(path);
  const options = config?.options ?? {};
  const asScript = !isModule && hasImports(source) && isCommonJs(options, source);
  const hasDecorators = decorators.test(source);
  const hasMetadata = hasDecorators && options.emitDecoratorMetadata === true;
  if (hasMetadata || asScript) {
    const compile = config === null ? null : compilerOf(config);
    if (compile !== null) return mapped(compile(path, source, asScript), asScript);
    if (hasMetadata)
      throw new UsageError(
        `${path} needs the package "typescript" for its decorators, since ${config?.path ?? ''} has "emitDecoratorMetadata": npm install --save-dev typescript`,
      );
  }
  const isPlain =
    !asScript && !hasDecorators && !path.endsWith('x') && !(assignsFields(options) && hasClass.test(source));
  const stripped = isPlain ? kept(stripper, source, () => strip(source)) : null;
  return stripped === null
    ? mapped(byEsbuild(path, source, options, asScript), asScript)
    : { text: stripped, before: (line, column) => [line, column], isScript: false };
}

const imports = /^\s*(?:import\b(?!\s*[(.])|export\b)/m;
const comments = /\/\*[^]*?\*\/|\/\/.*/g;
/** Whether the code is an ES module, whatever package.json says. */
export const hasImports = (source: string): boolean =>
  imports.test(source) && imports.test(source.replaceAll(comments, ''));

const hasClass = /\bclass\b/;
/** Matches a decorator by what precedes it. A JSDoc tag is preceded by an asterisk, and does not match. */
const decorators = /(?:^|[(,{]|\bexport|\bdefault)\s*@[\w$(]/m;
/** Names that exist only in CommonJS. */
const scriptNames = ['__dirname', '__filename', 'require', 'module.exports'];
const ofScripts = new RegExp(`\\b(?:${scriptNames.join('|')})\\b`);
const ofModules = /\bimport\.meta\b|^await\b/m;
const importEquals = /^\s*(?:export\s+)?import\s+[\w$]+\s*=\s*require\s*\(/m;

/** Whether it needs to be CommonJS, though it imports. */
export const usesScriptNames = (source: string): boolean =>
  ofScripts.test(source) &&
  !ofModules.test(source) &&
  (importEquals.test(source) || kept('free names of CommonJS', source, () => refersToScriptNames(source)));

const loadEsbuild = (): typeof esbuild => createRequire(import.meta.url)('esbuild') as typeof esbuild;

/** Whether one of the names is a free variable, and not only in a string, a comment, a property or a declaration. */
function refersToScriptNames(source: string): boolean {
  const marker = '__clewScriptName';
  const define = Object.fromEntries(scriptNames.map((name) => [name, marker]));
  const tsconfigRaw = { compilerOptions: { experimentalDecorators: true } };
  for (const loader of ['ts', 'tsx'] as const) {
    const code = attempt<string | null>(
      () => loadEsbuild().transformSync(source, { loader, define, tsconfigRaw, logLevel: 'silent' }).code,
      null,
    );
    if (code !== null) return code.includes(marker);
  }
  return true;
}

/** Whether the project's own tools would compile the file to CommonJS. Its package is not one of ES modules, and the file has imports. */
const isCommonJs = ({ module }: CompilerOptions, source: string): boolean =>
  usesScriptNames(source) || (/^(?:commonjs|umd|amd|node\d*|nodenext)$/i.test(module ?? '') && !ofModules.test(source));

/** Whether class fields are assigned, and left out without a value, as compilers did before JavaScript had such fields. */
function assignsFields({ useDefineForClassFields, target }: CompilerOptions): boolean {
  if (useDefineForClassFields !== undefined) return !useDefineForClassFields;
  return target !== undefined && /^es(?:[356]|20(?:1\d|2[01]))$/i.test(target);
}

/** The version of Node's type stripper, for the cache key. */
const stripper = `types ${process.versions['amaro']}`;

/** Null if the source needs more than type stripping. */
function strip(source: string): string | null {
  const { emitWarning } = realProcess;
  // Node warns that this is experimental. Users of Clew can't do anything about that.
  realProcess.emitWarning = () => undefined;
  try {
    return stripTypeScriptTypes(source);
  } catch {
    // The fallback compiler gives a better error.
    return null;
  } finally {
    realProcess.emitWarning = emitWarning;
  }
}

interface Compiled {
  readonly code: string;
  readonly map: string;
}

function mapped({ code, map }: Compiled, isScript: boolean): JavaScript {
  const sources = new SourceMap(JSON.parse(map) as SourceMapPayload);
  return {
    text: code,
    isScript,
    before(line, column) {
      const found = sources.findOrigin(line, column);
      return 'lineNumber' in found ? [found.lineNumber, found.columnNumber] : [line, column];
    },
  };
}

function byEsbuild(path: string, source: string, options: CompilerOptions, asScript: boolean): Compiled {
  const { transformSync } = loadEsbuild();
  const jsx = options.jsx === 'preserve' ? ('react-jsx' as const) : options.jsx;
  return transformSync(source, {
    sourcefile: path,
    loader: path.endsWith('x') ? 'tsx' : 'ts',
    sourcemap: 'external',
    target: 'node26',
    // For Node.js, esbuild lists the exports so that an `import` of the file finds them.
    ...(asScript ? { format: 'cjs', platform: 'node' } : {}),
    tsconfigRaw: { compilerOptions: { ...options, ...(jsx === undefined ? {} : { jsx }) } },
    logLevel: 'silent',
  });
}

type Compile = (path: string, source: string, asScript: boolean) => Compiled;
const compilers = new Map<string, Compile | null>();

/** The project's own compiler, whatever its version; null if none is installed. */
function compilerOf(config: Tsconfig): Compile | null {
  const known = compilers.get(config.path);
  if (known !== undefined) return known;
  const made = madeCompiler(config);
  compilers.set(config.path, made);
  return made;
}

/** TypeScript exports this before version 7. Later versions put it behind a class. */
type Transpiler = Pick<typeof typescript, 'transpileModule' | 'ModuleKind' | 'ScriptTarget' | 'JsxEmit'>;
type Later = Omit<Transpiler, 'transpileModule'> & { readonly API: new () => Pick<Transpiler, 'transpileModule'> };

function transpilerOf(config: string): Transpiler | null {
  const load = createRequire(config);
  try {
    const found = load('typescript') as Partial<Transpiler>;
    if (found.transpileModule !== undefined) return found as Transpiler;
    const { API, ...names } = load('typescript/sync') as Later;
    const compiler = new API();
    return { ...names, transpileModule: (...given) => compiler.transpileModule(...given) };
  } catch {
    return null;
  }
}

function madeCompiler({ path: config, options }: Tsconfig): Compile | null {
  const transpiler = transpilerOf(config);
  if (transpiler === null) return null;
  const { transpileModule, ModuleKind, ScriptTarget, JsxEmit } = transpiler;
  const { jsx, module, esModuleInterop = /^node/i.test(module ?? '') } = options;
  // Keep only the options that change runtime behaviour. The syntax need not be downleveled.
  const kept = Object.fromEntries(
    [
      ...['experimentalDecorators', 'emitDecoratorMetadata', 'strict', 'strictNullChecks', 'importHelpers'],
      ...['jsxFactory', 'jsxFragmentFactory', 'jsxImportSource', 'verbatimModuleSyntax'],
    ].flatMap((name) => (name in options ? [[name, options[name as keyof CompilerOptions]]] : [])),
  );
  return (path, source, asScript) => {
    const { outputText, sourceMapText = '{}' } = transpileModule(source, {
      fileName: path,
      compilerOptions: {
        ...kept,
        ...(asScript ? { verbatimModuleSyntax: false } : {}),
        ...(esModuleInterop ? { esModuleInterop } : {}),
        ...(jsx === undefined ? {} : { jsx: jsx === 'react' ? JsxEmit.React : JsxEmit.ReactJSX }),
        module: asScript ? ModuleKind.CommonJS : ModuleKind.ESNext,
        target: ScriptTarget.ESNext,
        useDefineForClassFields: !assignsFields(options),
        sourceMap: true,
      },
    });
    return { code: outputText, map: sourceMapText };
  };
}
