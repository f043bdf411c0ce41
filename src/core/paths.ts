import { isAbsolute, relative, sep } from 'node:path';

/** Whether a normalized POSIX path is the folder, or below it. */
export const isWithin = (path: string, folder: string): boolean =>
  path === folder || `${path}/`.startsWith(folder.endsWith('/') ? folder : `${folder}/`);

/** Like `isWithin`, for any two paths of this machine. On Windows, no relative path leads to another drive. */
export function isInFolder(path: string, folder: string): boolean {
  const way = relative(folder, path);
  return !isAbsolute(way) && way.split(sep)[0] !== '..';
}
