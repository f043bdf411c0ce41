/** How packs are named. Commands that only test an argument load nothing else of them. */

export const packExtension = '.clewpack';

export const isPack = (path: string): boolean => path.endsWith(packExtension);
