/** What `clew debug` uses of the kernel. */

export { kernelOf, readFile } from '../start.ts';
export { Connection } from './connection.ts';
export { GdbServer } from './gdb-server.ts';
export { checkSymbols, describeProcess, inspectExecutable, processesOf, type Executable } from './programs.ts';
