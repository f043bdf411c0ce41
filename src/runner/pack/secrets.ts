/** Finds the files of a pack that may hold secrets. It knows common names and formats, so it can miss one. */

import { basename } from 'node:path';

const byName: readonly (readonly [RegExp, string])[] = [
  [/^\.env(?:\.(?!example$|sample$|template$).*)?$|\.env$/, 'environment variables'],
  [
    /^(?:\.netrc|\.npmrc|\.pypirc|\.pgpass|\.my\.cnf|\.git-credentials|credentials(?:\.json)?|g?shadow)$/,
    'credentials',
  ],
  [/\.(?:p12|pfx|jks|keystore|keytab)$/, 'a key store'],
];

const byContent: readonly (readonly [RegExp, string])[] = [
  [/-----BEGIN [A-Z ]{0,20}PRIVATE KEY(?: BLOCK)?-----(?:\s|\\n){1,4}[\w+/:-]{9}/, 'a private key'],
  [/\b(?:AKIA|ASIA)[0-9A-Z]{16}\b/, 'an AWS access key'],
  [
    /\b(?:gh[pousr]_\w{36}|github_pat_\w{22}|glpat-[\w-]{20}|npm_\w{36}|xox[abpr]-\d{8}|sk_live_\w{20})/,
    'an access token',
  ],
  [/:\/\/[\w.-]{1,64}:[^\s@/'"`${}<>]{4,128}@(?!localhost|127\.0\.0\.1)[\w-]{1,64}\.[\w.-]/, 'a URL with a password'],
];

/** Installed packages have sample keys and URLs in their documentation, and hold nothing of the user's. */
const installed = /^\/(?:usr|lib(?:64)?|nix)\/(?!src\/|local\/etc\/)|\/(?:node_modules|(?:site|dist)-packages)\//;

/** What kind of secret the file seems to have; null if none. `project` is the root of the project. */
export function secretIn(path: string, bytes: Buffer, project: string): string | null {
  const named = byName.find(([pattern]) => pattern.test(basename(path)));
  if (named !== undefined) return named[1];
  const place = path.startsWith(`${project}/`) ? `.${path.slice(project.length)}` : path;
  const isBinary = bytes.subarray(0, 8192).includes(0);
  if (isBinary || installed.test(place)) return null;
  const text = bytes.toString('latin1', 0, 2 ** 28);
  return byContent.find(([pattern]) => pattern.test(text))?.[1] ?? null;
}
