/** The types of the package: those of `src/public`, and of what their declarations import. */

import { dirname, join, resolve } from 'node:path';
import ts from 'typescript';
import { packageRoot } from '../src/core/package.ts';
import { bundleOf } from './libraries.ts';

export function writeDeclarations(): void {
  const { config } = ts.readConfigFile(join(packageRoot, 'tsconfig.build.json'), ts.sys.readFile) as {
    config: unknown;
  };
  const { options, fileNames } = ts.parseJsonConfigFileContent(config, ts.sys, packageRoot);
  const program = ts.createProgram(fileNames, options);
  // Grows while it is gone through.
  const wanted = new Set(fileNames.map((name) => resolve(name)));
  for (const path of wanted) {
    const source = program.getSourceFile(path);
    if (source === undefined) throw new Error(`a declaration imports ${path}, which is not there`);
    const { emitSkipped, diagnostics } = program.emit(source, (name, text) => {
      ts.sys.writeFile(name, text);
      for (const { fileName } of ts.preProcessFile(text).importedFiles) {
        if (fileName.startsWith('.')) wanted.add(resolve(dirname(path), fileName.replace(/\.js$/, '.ts')));
        else if (bundleOf(fileName) !== null) throw new Error(`${name} imports ${fileName}, whose types users lack`);
      }
    });
    if (emitSkipped) throw new Error(`${path}: ${ts.flattenDiagnosticMessageText(diagnostics[0]?.messageText, '\n')}`);
  }
}
