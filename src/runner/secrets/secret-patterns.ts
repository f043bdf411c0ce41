/** Guesses the secrets in a text, such as a log, from their labels and their forms. */

/** False for words, numbers and times. Masking those would damage the results of runs. */
export const looksRandom = (text: string): boolean =>
  (/\d/.test(text) && /[a-z].*[a-z]/i.test(text) && !/^\d{4}-\d\d-\d\dT/.test(text)) ||
  /(?:[a-z][A-Z][A-Za-z]{0,3}){3}/.test(text);

/** Base64 may begin with a slash too. */
export const isPath = (text: string): boolean =>
  /^(?:[.~]{0,2}\/|[A-Z]:\\)/.test(text) && !/^(?!\/Users\/)(?=(?:[^A-Z]*[A-Z]){4})[A-Za-z\d+/=]{16,}$/.test(text);

/** What `clew init` gives a service that needs a secret to start. */
export const sampleSecret = 'a-secret-that-is-only-for-the-tests';

/** Such as `$NAME`, `${NAME}`, `{{ name }}` or `<password>`. */
export const isPlaceholder = (text: string): boolean =>
  text === sampleSecret || /^(?:\$[A-Z_][A-Z\d_]*$|\$[{(]|\{\{|<.*>$|\*+$)/.test(text);

/** `key` alone is none, since most workloads have keys. */
const labels = [
  'pass(?:w(?:or)?d|phrase)|(?<![a-z])pass|[_;]pwd?|secret|token|credentials?',
  '(?:api|secret|access|account|private|encryption|signing|master|license|app|auth|hmac|jwt)[_-]?key(?:_base)?',
].join('|');
/** With what closes a key, as in `"password"`, Erlang's `<<"password">>`, and PHP's `[password:protected]`. */
const key = String.raw`(?:${labels})["']?(?::(?:protected|[\w"\\]{1,80}:private))?(?:>>|\])?`;
/** What languages print before a value. */
const wrappers = [
  // `Some(`, `Optional[`, `[]string{`, `<<`
  String.raw`(?:\w{1,20}[([]|\[\]\w{1,20}[({]|[([]|<<)\s{0,40}`,
  String.raw`(?:Some|Just) `,
  // The type or address before a string, in PHP, Go's spew and debuggers.
  String.raw`(?:string\(\d+\)|\(\w+\) \(len=\d+\)|0x[\da-f]+) (?=")`,
].join('|');
const assigned = String.raw`${key} {0,40}(?:=>|->|:=|[:=]) {0,9}(?:${wrappers}){0,3}`;
/** The first of a pair, as in `{password,` or `('password',`. In a longer list, the next element may be another name. */
const paired = String.raw`(?:${labels})(?<=[([{] ?(?:<<|[:bu])?["']?[\w./-]{1,60})["']?(?:>>)?(?:,| \.)\s{0,40}(?:${wrappers}){0,3}`;
const flag = String.raw`--[\w-]{0,40}(?:${labels}|requirepass|masterauth)`;
const quoted = String.raw`(?:[bu]|~[cs]?)?(?:"([^"\n]{8,2000})"|'([^'\n]{8,2000})')`;

/** Each group is a secret if it looks random. */
const labelled = [
  // Only up to a separator, which may begin the next field.
  String.raw`(?:${assigned}|(?:${labels})["']? |\b(?:bearer|basic) )["']?([\w+/!@][\w+/=.~!@#$%^-]{7,2000})`,
  // The separator may also be a part of the secret, but not after a fencing token.
  String.raw`(?:${assigned}|${flag} )(?!(?:\d+|null|true|false)[,;&)}\]]|string\()([^\s"'<\\[{][^\s"'<\\]{7,2000})(?<!\()(?![^\s"'<\\])`,
  String.raw`(?:${assigned}|${key} |${flag}["'],?\s{0,40}|\bidentified (?:with \w+ )?by )${quoted}`,
  String.raw`${paired}(?:${quoted}(?:/utf8)?(?:>>)?|([\w+/!@][^\s"',()[\]{}<>\\]{7,2000})) ?[)}\]]`,
  // A long value goes on the next line, which has a prefix of its own in a log.
  String.raw`(?:${key}(?: ?=>|: \w{1,20}\()|(?:${labels})(?:">>)?,)(?:"[,}][^\n]{0,100})?\n[^\n]{0,200}? {2}(?:string\(\d+\) |<<)?${quoted}(?![:=]| =)`,
  // A type that is named like a secret, and PHP's `serialize`.
  String.raw`(?:\b(?:${labels})\(|(?:${labels})";s:\d+:)${quoted}`,
  String.raw`<[\w:.-]{0,40}(?:${labels})>(?:<!\[CDATA\[)?([^<\]\n]{8,2000})(?:\]\]>)?</`,
  String.raw`(?:${labels})["'],? {0,9}["']?value["']?[:=] ?${quoted}`,
  // Redis's AUTH, as clients and MONITOR print it. A user name may come first.
  String.raw`["']auth["'](?:,\s{0,40}"?args"?: ?\[)?\s{0,40}(?:["'][\w-]{1,64}["'],?\s{0,40})?${quoted}`,
  // Go's driver for MySQL, and curl.
  String.raw`\w:([^\s"':]{8,128})@(?:tcp|unix)\(`,
  String.raw` (?:-u|--user) ["']?[\w.@-]{1,64}:([^\s"']{8,128})`,
].map((source) => new RegExp(source, 'gi'));

/** Each match of `labelled` has one of these. Most parts of a trace have none, and one search is faster than all. */
const anyLabel = /pass|pw|secret|token|credential|[a-z_-]key|bearer|basic|auth|identified|@tcp|@unix| -u |--user/i;

const certain = [
  // With the text around it, since the password alone may be short, or a word such as "postgres".
  /:\/(\/[\w.%-]{0,64}:[^\s@/\\'"`${}<>]{4,128}@)(?!localhost|127\.0\.0\.1)/g,
  /\b((?:requirepass|masterauth) {1,40}[^\s\\"'$<{=]+)/g,
  /\b(?:client-key-data|tls\.key)"?: {0,9}["']?([\w+/]{9,})/g,
];
/** In a log, each line of a key has a prefix of its own. */
const privateKey = /-----BEGIN [A-Z ]{0,20}PRIVATE KEY[^]{0,16000}?(?:-----END|$)/g;
const keyLine = /[A-Za-z\d+/]{20,}/g;

/** Removes the escapes of JSON, HTML and terminals, which would hide where a token begins. */
export const unescaped = (text: string): string =>
  text
    .replaceAll(/(?:\u001b|\\{1,4}u001b)\[[\d;]{0,20}m/g, ' ')
    .replaceAll(/\\{1,4}u0026/g, '&')
    .replaceAll(/\\{1,4}(?:[nrt]|u[\da-f]{4})/g, '\n')
    .replaceAll(/\\{1,4}"|&quot;/g, '"')
    .replaceAll('&#39;', "'");

/** `text` is unescaped. */
export function* guessSecrets(text: string): Iterable<string> {
  for (const pattern of anyLabel.test(text) ? labelled : [])
    for (const [, ...groups] of text.matchAll(pattern)) {
      const value = groups.join('');
      // A report has tags between its words.
      if (looksRandom(value) && !isPath(value) && !isPlaceholder(value) && !/<\/\w+>/.test(value)) yield value;
    }
  for (const pattern of certain) for (const [, value = ''] of text.matchAll(pattern)) yield value;
  for (const [block] of text.matchAll(privateKey)) for (const [line] of block.matchAll(keyLine)) yield line;
}
