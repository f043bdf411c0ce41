/**
 * Finds the files of a pack that may hold secrets. Secretlint knows the tokens of vendors. The rules here add what it
 * lacks: names of files, all kinds of private key, and the configuration of servers. Both can miss a secret.
 */

import { createPrivateKey } from 'node:crypto';
import { posix } from 'node:path';
import { lintSource } from '@secretlint/core';
import { secretLintProfiler } from '@secretlint/profiler';
import { rules } from '@secretlint/secretlint-rule-preset-recommend';
import type { Chunks } from '../../cluster/images/store.ts';
import type { PackedFiles } from '../../cluster/real-files/packed.ts';
import { attempt } from '../../core/errors.ts';

export interface Secret {
  readonly path: string;
  readonly what: string;
}

type Rules = readonly (readonly [RegExp, string])[];

const byName: Rules = [
  [
    /\/(?:\.netrc|\.npmrc|\.pypirc|\.pgpass|\.my\.cnf|\.git-credentials|\.htpasswd|credentials(?:\.json)?|g?shadow)$/,
    'credentials',
  ],
  [/\.(?:p12|pfx|jks|keystore|keytab)$/, 'a key store'],
];

/** Installed packages have such names, too. */
const byOwnName: Rules = [
  [/[/._-](?:secrets?|credentials)(?:\.(?:json|ya?ml|toml|ini|conf|properties|txt))?$/i, 'credentials'],
  [/\/\.?secrets\/[^/.]+(?:\.txt)?$|\/\.docker\/config\.json$|\.(?:tfstate|creds)$/, 'credentials'],
  [/\.key$/, 'a private key'],
];

const byContent: Rules = [
  [/-----BEGIN [A-Z ]{0,20}PRIVATE KEY(?: BLOCK)?-----(?:\s|\\[nr]){1,40}[\w+/:-]{9}/, 'a private key'],
  [/\b(?:client-key-data|tls\.key)"?: {0,9}["']?[\w+/]{9}/, 'a private key'],
  // A test has passwords for its own servers, whose names have no dot.
  [/:\/\/[\w.%-]{1,64}:[^\s@/'"`${}<>]{4,128}@(?!localhost|127\.0\.0\.1)[\w-]{1,64}\.[\w.-]/, 'a URL with a password'],
  [/:\/\/:[^\s@/'"`${}<>]{4,128}@(?!localhost|127\.0\.0\.1)\w/, 'a URL with a password'],
  [/^[ \t]{0,40}(?:requirepass|masterauth) {1,40}["']?[^\s"'$<{=]/m, 'a password'],
];

/** In source code and in the system's defaults, such words are mostly names and samples. */
const configurationFile =
  /^(?!\/etc\/ssl\/|.*\/package(?:-lock)?\.json$)\.?\/.*(?:\.(?:json|ya?ml|toml|ini|conf|cfg|cnf|properties)|config)$/;
/** Its value is no variable, path or plain word. */
const passwordSetting =
  /^(?![ \t]{0,40}[#;]).{0,200}?(?:password|secret|token|(?:api|secret)[_-]?key)["']? {0,40}[:=] {0,9}["']?(?![a-z]{1,15}(?:[\s"',]|$))[\w+!@][^\s"']{6}/im;

const environmentFile = /\/\.env(?:rc|\.(?!example$|sample$|template$)[^/]*)?$|\.env$/;
export const secretVariable = /pass|pw|secret|token|key|auth|cred|salt|seed|pin/i;
const plainValue = /^(?:[\d.]{1,15}|[a-z]{1,12}|(?:\w+:\/\/)?(?:localhost|127\.0\.0\.1)(?::\d+)?\/?)$/;

/** Any value may be a secret, unless it is as plain as a port or a log level. */
function isHarmlessLine(line: string): boolean {
  const [, name, value = ''] = /^[#\s]*(?:export )?(\w+) ?=(.*)$/.exec(line) ?? [];
  if (name === undefined) return line === '' || line.startsWith('#');
  const bare = value.trim().replace(/^(["'])(.*)\1$/, '$2');
  return bare === '' || (!secretVariable.test(name) && plainValue.test(bare));
}

/** Installed packages have sample keys and URLs in their documentation, and hold nothing of the user's. */
const installed = /^\/(?:usr|lib(?:64)?|nix)\/(?!src\/|local\/etc\/)|\/(?:node_modules|(?:site|dist)-packages)\//;

const rulePrefix = '@secretlint/secretlint-rule-';
/** A comment must not hide a secret, and `byContent` covers more keys and URLs than these rules. */
const unusedRules = ['filter-comments', 'privatekey', 'basicauth', 'database-connection-string'];
const config = {
  rules: rules
    .map((rule) => ({
      id: rule.meta.id.replace(rulePrefix, ''),
      rule,
      ...(rule.meta.id === `${rulePrefix}aws` && { options: { enableIDScanRule: true } }),
    }))
    .filter(({ id }) => !unusedRules.includes(id)),
};
// It would keep a record of every call.
secretLintProfiler.setEnabled(false);

/** The tokens that Secretlint knows, each with the name of its rule. */
export async function vendorTokensIn(content: string) {
  // Given a real name, a rule would open that file of this machine.
  const source = { content, filePath: 'member', contentType: 'text' } as const;
  const { messages } = await lintSource({ source, options: { config, noPhysicFilePath: true } });
  // Any account with twelve digits looks like one of AWS.
  return messages
    .filter(({ messageId }) => messageId !== 'AWSAccountID')
    .map(({ ruleId, range, data = {} }) => {
      // The range of some rules begins at the name of the variable, and ends within its value.
      const quoted = Object.values(data).filter(
        (value): value is string => typeof value === 'string' && /^\S{12,}$/.test(value) && content.includes(value),
      );
      return { ruleId, values: quoted.length > 0 ? quoted : [content.slice(...range)] };
    });
}

async function tokenIn(content: string): Promise<string | undefined> {
  const [found] = await vendorTokensIn(content);
  return found && `an access token (${found.ruleId})`;
}

const derSequence = 0x30;
const isBinaryKey = (key: Buffer): boolean =>
  key[0] === derSequence &&
  (['pkcs8', 'pkcs1', 'sec1'] as const).some((type) =>
    attempt(() => createPrivateKey({ key, type, format: 'der' }).type === 'private', false),
  );

const windowBytes = 2 ** 18;
/** Longer than any match. */
const overlapBytes = 2 ** 12;
/** From the beginning of one window to that of the next. */
export const windowStep = windowBytes - overlapBytes;

/** Overlapping parts of a stream, at least one. Each is valid only until the next. */
export async function* windowsOf(chunks: Chunks): Chunks {
  const window = Buffer.allocUnsafe(windowBytes);
  let length = 0;
  for await (const chunk of chunks) {
    for (let at = 0; at < chunk.length;) {
      const copied = chunk.copy(window, length, at);
      at += copied;
      length += copied;
      if (length < windowBytes) continue;
      yield window;
      length = window.copy(window, 0, windowStep);
    }
  }
  yield window.subarray(0, length);
}

const firstMatch = (table: Rules, texts: readonly string[]): string | undefined =>
  table.find(([pattern]) => texts.some((text) => pattern.test(text)))?.[1];

/** As in Linux. */
const linksMax = 40;

/** The path without links, as far as the pack has them. */
function realPathIn(entries: PackedFiles['entries'], path: string): string {
  const names = path.split('/');
  let [real, links] = ['/', 0];
  for (let name = names.shift(); name !== undefined; name = names.shift()) {
    const target = entries[posix.join(real, name)]?.target;
    if (target === undefined || ++links > linksMax) real = posix.join(real, name);
    else {
      if (target.startsWith('/')) real = '/';
      names.unshift(...target.split('/'));
    }
  }
  return real;
}

/**
 * Returns a function that says what kind of secret a file seems to have, or null. It judges a file also by the names of the
 * links to it, and reads its content only as far as it has to.
 */
export function secretFinder({ project, entries }: Pick<PackedFiles, 'project' | 'entries'>) {
  const links = Object.keys(entries).filter((path) => entries[path]?.kind === 'link');
  const linksTo = Map.groupBy(links, (link) => realPathIn(entries, link));
  return async (path: string, content: Chunks): Promise<string | null> => {
    const folderLinks = (linksTo.get(posix.dirname(path)) ?? []).map((link) => posix.join(link, posix.basename(path)));
    const names = [path, ...(linksTo.get(path) ?? []), ...folderLinks].map((name) =>
      name.startsWith(`${project}/`) ? `.${name.slice(project.length)}` : name,
    );
    const own = names.filter((name) => !installed.test(name));
    const named = firstMatch(byName, names) ?? firstMatch(byOwnName, own);
    const isEnvironment = names.some((name) => environmentFile.test(name));
    if (named !== undefined || (installed.test(names[0] ?? '') && !isEnvironment)) return named ?? null;
    const isConfiguration = own.some((name) => configurationFile.test(name));
    let isFirst = true;
    for await (const bytes of windowsOf(content)) {
      if (isFirst && isBinaryKey(bytes)) return 'a private key';
      if (isFirst && !isEnvironment && bytes.subarray(0, 8192).includes(0)) return null;
      isFirst = false;
      const text = bytes.toString('latin1');
      if (isEnvironment && !text.split('\n').every((line) => isHarmlessLine(line.trim())))
        return 'environment variables';
      const found = firstMatch(byContent, [text]) ?? (await tokenIn(text));
      if (found !== undefined) return found;
      if (isConfiguration && passwordSetting.test(text)) return 'a password';
    }
    return null;
  };
}
