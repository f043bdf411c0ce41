/** A labelled secret, as the languages of common servers print their maps, tuples and records. */

import { expect, it } from 'vitest';
import { SecretMasker } from '../../../src/runner/secrets/secret-masker.ts';

const secret = 'mT7qv2Lx9RkzW4hd';

/** `§` stands for the secret. */
const notations: Readonly<Record<string, readonly string[]>> = {
  Erlang: [
    '[{user,"app"},{password,"§"}]',
    '{password,<<"§">>}',
    '{<<"password">>,<<"§"/utf8>>}',
    "{default_pass, '§'}",
    '#{password => <<"§">>}',
    '#{<<"password">> => <<"§">>}',
    '#state{password = <<"§">>}',
    '#{password =>\n      <<"§">>}',
    '{password,\n    <<"§">>}',
  ],
  Elixir: ['%{password: "§"}', '%{"password" => "§"}', '{:password, "§"}', '[password: ~c"§"]', '[{"x-api-key", "§"}]'],
  Go: [
    '{User:app Password:§}',
    'map[password:§ user:app]',
    'main.Config{Password:"§"}',
    'map[X-Api-Key:[§]]',
    'http.Header{"X-Auth-Token":[]string{"§"}}',
    'Password: (string) (len=16) "§",',
  ],
  Rust: [
    'Config { password: "§" }',
    '{"password": String("§")}',
    '[("password", "§")]',
    '("password", Some("§"))',
    'password: Some(\n        "§",\n    ),',
    'Auth(Password("§"))',
  ],
  Java: ['{password=§, user=app}', 'Config[password=§]', "Config{password='§'}", 'password=Optional[§]', '{token=[§]}'],
  Scala: ['Map(password -> §)', 'List((password,§))', 'Map("password" -> Some("§"))'],
  Python: [
    "{'password': '§'}",
    "[('password', '§')]",
    "(b'token', b'§')",
    "password=SecretStr('§')",
    "{u'token': [u'§']}",
  ],
  Ruby: ['{:password=>"§"}', '#<Config @password="§">', '[[:password, "§"]]', '#<struct Config password="§">'],
  Clojure: ['{:password "§"}', '{"password" "§"}', '[:db/password "§"]', '((password . "§"))'],
  PHP: [
    '[password] => §',
    '[password:protected] => §',
    '[password:Config:private] => §',
    '["password"]=>\n  string(16) "§"',
    '["password":"Config":private]=> string(16) "§"',
    "'password' => '§',",
    'a:1:{s:8:"password";s:16:"§";}',
  ],
  'C#': ['Config { Password = § }', '[Password, §]', '(password, §)'],
  JavaScript: ["Map(1) { 'password' => '§' }", "[ [ 'password', '§' ] ]", "{ token: [ '§' ] }"],
  Haskell: ['Config {password = Just "§"}', 'fromList [("password","§")]'],
  Lua: ['{ ["password"] = "§" }'],
  Swift: ['["password": Optional("§")]'],
  C: ['{password = 0x5555555592a0 "§"}', '.{ .password = "§" }'],
};

const asLog = (text: string): string =>
  text
    .split('\n')
    .map((name, time) => `${JSON.stringify({ time, node: 'n1', kind: 'log', name, detail: null })}\n`)
    .join('');

async function masked(text: string): Promise<string> {
  const masker = new SecretMasker();
  await masker.collect(text);
  return masker.mask(text);
}

it.each(Object.entries(notations).flatMap(([language, forms]) => forms.map((form) => [language, form])))(
  'a secret is masked in the notation of %s: %j',
  async (_, form) => {
    const text = form.replace('§', secret);
    expect(await masked(text)).toContain('*'.repeat(secret.length));
    const log = await masked(asLog(text));
    expect(log).toContain('*'.repeat(secret.length));
    for (const line of log.trimEnd().split('\n')) expect(JSON.parse(line)).toMatchObject({ node: 'n1' });
  },
);

it.each([
  '{"f":"token","sha256sum":1}',
  '{"token":{"replica12":3}}',
  '{"value":[["r","token","value123"]]}',
  '["token","worker-12a","worker-13a"]',
  '{token,1700000000123}',
  'INSERT INTO users (password, address_line1, city)',
  '{\n  "kind": "token",\n  "sha256sum": "ab"\n}',
  '[\n  "token",\n  "worker-12a"\n]',
])('%j has no secret', async (text) => {
  expect(await masked(text)).toBe(text);
});
