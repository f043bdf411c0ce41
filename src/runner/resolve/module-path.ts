import { isComposeFile } from '../../definitions/test-suite.ts';

/** Whether a reference is the path of a module; anything else is the name of something that comes with Clew. */
export function isModulePath(reference: string): boolean {
  return /[\\/]|\.[cm]?[jt]s$/.test(reference) || isComposeFile(reference);
}
