/** Whether a normalized POSIX path is the folder, or below it. */
export const isWithin = (path: string, folder: string): boolean =>
  path === folder || `${path}/`.startsWith(folder.endsWith('/') ? folder : `${folder}/`);
