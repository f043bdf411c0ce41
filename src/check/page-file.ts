/** A module of its own, so that `clew/check` loads the file system only when it writes a page. */

import { beginsWith, writeOutput, type OutputKind } from '../core/output-file.ts';

export const pageFile: OutputKind = {
  name: 'a report',
  // The head of reports/html/document.ts, which all releases have had.
  isOwn: beginsWith(
    /^<!doctype html>\s*<html lang="en">\s*<head>\s*<meta charset="utf-8" \/>\s*<meta http-equiv="Content-Security-Policy" content="default-src \S+none/,
  ),
};

export const writePageFile = (path: string, page: string): Promise<void> => writeOutput(path, page, pageFile);
