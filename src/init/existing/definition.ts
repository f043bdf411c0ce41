/** Writes a definition for an existing service. What the project does not say is marked with TODO. */

import { writeFile } from 'node:fs/promises';
import { basename, join, relative } from 'node:path';
import { messageOf, RunError, UsageError } from '../../core/errors.ts';

import { count } from '../../history/format.ts';
import { clewCommand, quote } from '../../core/shell.ts';
import { codeOf } from '../../store/layout.ts';
import { findService, type Candidate } from './find-service.ts';
import { guessNeeds, guessSchema, isSql, type Need } from './needs.ts';
import type { Guess, Project, Service } from './project.ts';

const text = (value: string): string =>
  `'${JSON.stringify(value).slice(1, -1).replaceAll('\\"', '"').replaceAll("'", "\\'")}'`;
const list = (words: readonly string[]): string => `[${words.map(text).join(', ')}]`;
const key = (name: string): string => (/^[a-z_]\w*$/i.test(name) ? name : text(name));

const marked = (line: string, ...todos: readonly (string | undefined)[]): readonly string[] => [
  ...todos.flatMap((todo) => (todo === undefined ? [] : [`  // TODO: ${todo.replaceAll(/\s+/g, ' ')}.`])),
  `  ${line}`,
];

/** Without `cwd`, a Linux program starts in an empty directory. */
const programOf = (command: readonly string[], { runtime }: Service): string =>
  `{ command: ${list(command)}, ${runtime === 'linux' ? `cwd: '.', ` : ''}env }`;

const nameOf = ({ project, service }: Candidate): string =>
  basename(service.name ?? project.directory)
    .toLowerCase()
    .replaceAll(/[^a-z0-9]+/g, '-')
    .replaceAll(/^-|-$/g, '') || 'service';

const recording = 'clew.har';

/** Only servers in Node.js are recorded from within; others get a proxy at this port. */
const proxyPortOf = ({ runtime, command, port }: Service): number | null =>
  runtime === 'node' && command.value !== null ? null : port.value + 1;

/** The options and the command of `clew record`. */
function howToRecord(service: Service): string {
  const proxy = proxyPortOf(service);
  return `${proxy === null ? '' : `--proxy ${proxy}:${service.port.value} `}-- ${service.testCommand ?? 'COMMAND'}`;
}

function guessOperations({ files, read }: Project, service: Service): Guess<readonly [maker: string, call: string]> {
  const har = files.find((file) => file.endsWith('.har'));
  if (har !== undefined) return { value: ['fromHar', `fromHar(${text(`./${har}`)})`] };
  const isDocument = (file: string): boolean =>
    /(?:openapi|swagger|api|spec)[\w.-]*\.(?:ya?ml|json)$/i.test(file) &&
    /^\s*"?(?:openapi|swagger)"?\s*:|^\{.*"(?:openapi|swagger)":/m.test(read(file));
  const document = files.find(isDocument);
  if (document !== undefined) return { value: ['fromOpenApi', `await fromOpenApi(${text(`./${document}`)})`] };
  return {
    value: ['fromHar', `fromHar('./${recording}')`],
    todo: `record your tests with "clew record ${howToRecord(service)}", or save a HAR file from a browser`,
  };
}

function needsLines(
  { project, service }: Candidate,
  needs: readonly Need[],
  todo: string | undefined,
): readonly string[] {
  if (needs.length === 0 && todo === undefined) return [];
  const lacksTables = service.migration === undefined && needs.some(({ kind }) => isSql(kind));
  const schema: Guess<string | null> = lacksTables ? guessSchema(project) : { value: null };
  const sql = schema.value === null ? '' : `{ sql: ${text(schema.value)} }`;
  const servers = needs.map(({ kind, host }) => `${host}: ${kind}(${isSql(kind) ? sql : ''})`);
  return marked(`needs: { ${servers.join(', ')} },`, todo, schema.todo);
}

function commandLines(service: Service): readonly string[] {
  const { command, migration } = service;
  const prepare = typeof migration === 'object' ? marked(`prepare: () => [${programOf(migration, service)}],`) : [];
  if (command.value !== null)
    return [...prepare, ...marked(`run: () => (${programOf(command.value, service)}),`, command.todo)];
  return [
    ...prepare,
    ...marked(
      `run: () => ({ command: [], cwd: '.', env }),`,
      command.todo ?? 'write the command that starts the service',
    ),
  ];
}

function definitionOf(candidate: Candidate, operations: ReturnType<typeof guessOperations>): string {
  const { project, service, manifests } = candidate;
  const {
    value: { needs, env },
    todo,
  } = guessNeeds(project, service);
  const unset = project.required.filter((name) => !Object.hasOwn(env, name));
  const imported = ['defineSystem', operations.value[0], ...needs.map(({ kind }) => kind)].toSorted();
  const sources = [...manifests, ...project.sources.map((path) => relative(project.directory, path))];
  return [
    `// Written by "clew init" from ${sources.join(', ')}.`,
    `import { ${imported.join(', ')} } from 'clew/system';`,
    '',
    ...(unset.length === 0 ? [] : [`// TODO: the compose file requires ${unset.map(key).join(', ')}.`]),
    'const env = {',
    ...Object.entries({ PORT: String(service.port.value), ...env }).map(
      ([name, value]) => `  ${key(name)}: ${text(value)},`,
    ),
    '};',
    '',
    'export const system = defineSystem({',
    `  name: ${text(nameOf(candidate))},`,
    '  sizes: [1],',
    '  // maxClockSkewMs: 500, // limits the fault `clock`, which may expire sessions and keys early',
    ...marked(`port: ${service.port.value},`, service.port.todo),
    ...needsLines(candidate, needs, todo),
    ...commandLines(service),
    ...marked(`operations: ${operations.value[1]},`, operations.todo),
    '});',
    '',
  ].join('\n');
}

/** The lines that say how to get a recording. */
function recordingSteps(service: Service, out: string): readonly string[] {
  const line = `  ${clewCommand()} record --out ${quote(out)} ${howToRecord(service)}`;
  if (service.testCommand !== undefined) return [line];
  const port = proxyPortOf(service);
  const does = port === null ? 'starts the service and calls it' : `calls the running service at port ${port}`;
  return [line, `    COMMAND ${does}. Or use the service in a browser, and save a HAR file as ${out}.`];
}

/** Returns the lines to print. */
export async function writeDefinition(root: string): Promise<readonly string[]> {
  const candidate = findService(root);
  const { project, service } = candidate;
  const operations = guessOperations(project, service);
  const definition = definitionOf(candidate, operations);
  const folder = relative(process.cwd(), project.directory);
  const path = join(folder, `${nameOf(candidate)}.clew.ts`);
  await writeFile(path, definition, { flag: 'wx' }).catch((thrown: unknown) => {
    if (codeOf(thrown) === 'EEXIST') throw new UsageError(`${path} exists already: remove it to have it written again`);
    throw new RunError(`cannot write ${path}: ${messageOf(thrown)}`, { cause: thrown });
  });
  const todos = definition.split('// TODO').length - 1;
  return [
    `wrote ${path}${todos === 0 ? '' : `; check its ${count(todos, 'TODO')}`}`,
    ...(service.command.value === null ? ['Clew could not tell how the service starts: fill in "command".'] : []),
    '',
    'next:',
    ...(service.setUp ?? []).map((line) => (folder === '' ? `  ${line}` : `  (cd ${quote(folder)} && ${line})`)),
    ...(operations.todo === undefined ? [] : recordingSteps(service, join(folder, recording))),
    `  ${clewCommand()} fuzz ${quote(path.startsWith('.') ? path : `./${path}`)} --fail-fast`,
  ];
}
