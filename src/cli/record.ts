/** `clew record -- npm test`: runs a command, and writes the requests that its servers get to a HAR file. */

import { isUtf8 } from 'node:buffer';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { createServer, request as forward, type Server } from 'node:http';
import { tmpdir } from 'node:os';
import { format, join, parse } from 'node:path';
import { brotliDecompressSync, unzipSync } from 'node:zlib';
import { Command } from 'commander';
import { execa } from 'execa';
import { attempt, exitCodes, messageOf, RunError, UsageError } from '../core/errors.ts';
import { beginsWith, hasContent, requireReplaceable, writeOutput, type OutputKind } from '../core/output-file.ts';
import { packageVersion } from '../core/package.ts';
import { count } from '../history/format.ts';
import { recordRequests, type RecordedLine } from '../workloads/requests/record-hook.ts';
import { stdout } from './terminal.ts';

interface Flags {
  readonly out: string;
  readonly proxy?: string;
}

export function recordCommand(): Command {
  return new Command('record')
    .argument('<command...>', 'after --, the command that runs the tests, such as npm test')
    .option('--out <file>', 'the HAR file to write', 'clew.har')
    .option(
      '--proxy <from:to>',
      'for a service that the command does not start in Node.js: record what is sent to the local port <from>, and forward it to <to>',
    )
    .action(record);
}

const textOf = (bytes: Buffer) =>
  isUtf8(bytes) ? { text: bytes.toString() } : { text: bytes.toString('base64'), encoding: 'base64' };

function entryOf({ startMs, method, url, headers, body, head, response }: RecordedLine) {
  const [statusLine = '', ...lines] = head.trimEnd().split('\r\n');
  const received = lines.map((line) => ({
    name: line.slice(0, line.indexOf(':')),
    value: line.slice(line.indexOf(':') + 1).trim(),
  }));
  const sent = headers.flatMap((name, i) => (i % 2 === 0 ? [{ name, value: headers[i + 1] ?? '' }] : []));
  const valueOf = (all: typeof sent, wanted: string): string =>
    all.find(({ name }) => name.toLowerCase() === wanted)?.value ?? '';
  const bytes = Buffer.from(response, 'base64');
  const encoding = valueOf(received, 'content-encoding');
  const content = attempt(
    () => (encoding === '' ? bytes : encoding === 'br' ? brotliDecompressSync(bytes) : unzipSync(bytes)),
    bytes,
  );
  const common = { httpVersion: 'HTTP/1.1', cookies: [], headersSize: -1, bodySize: -1 };
  const postData = { mimeType: valueOf(sent, 'content-type'), ...textOf(Buffer.from(body, 'base64')) };
  return {
    startedDateTime: new Date(startMs).toISOString(),
    time: 0,
    cache: {},
    timings: { send: 0, wait: 0, receive: 0 },
    request: { method, url, headers: sent, queryString: [], ...(body === '' ? {} : { postData }), ...common },
    response: {
      status: Number(statusLine.split(' ')[1]),
      statusText: '',
      headers: received,
      redirectURL: valueOf(received, 'location'),
      content: { size: content.length, mimeType: valueOf(received, 'content-type'), ...textOf(content) },
      ...common,
    },
  };
}

async function startProxy(ports: string, file: string): Promise<Server> {
  const [from = NaN, to = NaN, ...rest] = ports.split(':').map(Number);
  if (
    rest.length > 0 ||
    from === to ||
    ![from, to].every((port) => Number.isInteger(port) && port > 0 && port < 65_536)
  )
    throw new UsageError(`--proxy takes two different ports, such as 3000:8080, not "${ports}"`);
  const server = createServer((request, response) => {
    const { method, url: path, rawHeaders: headers } = request;
    const forwarded = forward({ host: 'localhost', port: to, method, path, headers }, (answer) => {
      answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.rawHeaders));
    });
    request
      .pipe(forwarded)
      .on('error', (error) => (response.headersSent ? response.destroy() : response.writeHead(502).end(error.message)));
  });
  recordRequests(server, fs, file);
  await once(server.listen(from, '127.0.0.1'), 'listening').catch((thrown: unknown) => {
    throw new UsageError(`can't listen on port ${from}: ${messageOf(thrown)}`);
  });
  return server;
}

/** Resolves to the command's exit code, and the requests. */
async function run([program = '', ...args]: readonly string[], proxy: string | undefined) {
  const folder = fs.mkdtempSync(join(tmpdir(), 'clew-record-'));
  const file = join(folder, 'requests.jsonl');
  const hook = join(folder, 'hook.cjs');
  let server: Server | undefined;
  try {
    fs.writeFileSync(file, '');
    const install = `(${String(recordRequests)})(require(name).Server.prototype, require('fs'), ${JSON.stringify(file)}, name === 'http' ? require(name).ServerResponse.prototype : undefined)`;
    fs.writeFileSync(hook, `for (const name of ['http', 'https']) ${install};\n`);
    if (proxy !== undefined) server = await startProxy(proxy, file);
    const env =
      proxy === undefined
        ? { NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} --require ${JSON.stringify(hook)}` }
        : {};
    const { exitCode, code } = await execa(program, args, { env, stdio: 'inherit', reject: false });
    if (code === 'ENOENT') throw new UsageError(`there is no program "${program}"`);
    const lines = fs.readFileSync(file, 'utf8').split('\n').slice(0, -1);
    return { exitCode, requests: lines.map((line) => JSON.parse(line) as RecordedLine) };
  } finally {
    server?.close().closeAllConnections();
    fs.rmSync(folder, { recursive: true, force: true });
  }
}

const recording: OutputKind = {
  name: 'a recording',
  isOwn: beginsWith(/^\{\s*"log": \{\s*"version": "1\.2",\s*"creator": \{\s*"name": "Clew"/),
};

async function record(command: readonly string[], { out, proxy }: Flags): Promise<void> {
  await requireReplaceable(out, recording);
  const { exitCode, requests } = await run(command, proxy);
  if (requests.length === 0) {
    throw new UsageError(
      proxy === undefined
        ? 'no HTTP server in Node.js that the command started got a request; for any other service use --proxy'
        : `no request came to the proxy: let the tests call port ${proxy.split(':')[0] ?? ''}`,
    );
  }
  const entries = requests.toSorted((a, b) => a.startMs - b.startMs).map(entryOf);
  const har = { log: { version: '1.2', creator: { name: 'Clew', version: packageVersion() }, entries } };
  const keepsEarlier = exitCode !== 0 && (await hasContent(out));
  const { dir, name, ext } = parse(out);
  const path = keepsEarlier ? format({ dir, name: `${name}.partial`, ext }) : out;
  try {
    await writeOutput(path, `${JSON.stringify(har, null, 2)}\n`, recording, 0o600);
  } catch (thrown) {
    throw new RunError(`cannot write ${path}: ${messageOf(thrown)}`, { cause: thrown });
  }
  stdout.write(
    `recorded ${count(entries.length, 'request')} in ${path}. It has the passwords and tokens that the tests used.\n`,
  );
  if (exitCode === 0) return;
  stdout.write(
    `The command failed, so the recording may be incomplete.${keepsEarlier ? ` ${out} is unchanged.` : ''}\n`,
  );
  process.exitCode = exitCodes.invalid;
}
