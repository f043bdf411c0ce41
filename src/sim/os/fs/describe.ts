/** How traces name files and writes. Reports match the losses of a power cut to earlier writes by these names. */

import { pageBytes } from './contents.ts';

/** Relative to `directory` if the path is inside it. */
export const fileName = (directory: string, path: string): string =>
  path === directory ? '.' : path.startsWith(`${directory}/`) ? path.slice(directory.length + 1) : path;

/** `7 bytes at offset 120`, or `page 3` for whole pages, which a power cut keeps or loses one by one. */
export function describeExtent(offset: number, count: number): string {
  const [first, pages] = [offset / pageBytes, count / pageBytes];
  const bytes = `${count} ${count === 1 ? 'byte' : 'bytes'}`;
  if (!Number.isInteger(first) || count === 0) return `${bytes} at offset ${offset}`;
  if (Number.isInteger(pages)) return pages === 1 ? `page ${first}` : `pages ${first} to ${first + pages - 1}`;
  return `${bytes} at ${first === 0 ? 'offset 0' : `page ${first}`}`;
}
