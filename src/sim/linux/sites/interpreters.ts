/** Recognizes interpreters and virtual machines. Their functions say nothing about the program that they run. */

import { basename } from 'node:path';
import type { Sections } from './sections.ts';

/** Without `node`, which may well be the name of a compiled server. */
const names =
  /^(?:python|pypy|ruby|perl|php(?:-fpm|-cgi)?|lua(?:jit)?|tclsh|deno|bun|java|dotnet|mono(?:-sgen)?|beam(?:\.smp)?|bash|dash|zsh|busybox|[gm]?awk)(?:-?\d[\w.-]*)?$/;

/** The main functions of CPython, Ruby and Node.js. */
const mainFunctions = ['Py_BytesMain', 'ruby_run_node', '_ZN4node5StartEiPPc'];

export const hasInterpreterName = (path: string): boolean => names.test(basename(path));

/** Whether the file defines or imports such a function. */
export function hasInterpreterMain(sections: Sections): boolean {
  const symbols = (sections.get('.dynstr') ?? sections.get('.strtab'))?.read();
  return mainFunctions.some((name) => symbols?.includes(`${name}\0`) === true);
}
