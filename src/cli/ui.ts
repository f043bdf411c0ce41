/** `clew ui`: shows the runs of a store in the browser. */

import { join, resolve } from 'node:path';
import { Command, InvalidArgumentError } from 'commander';
import { count } from '../../reports/format/values.ts';
import { defaults } from '../runner/resolve/test-options.ts';
import { liveLine, onStderr } from './live-line.ts';
import { parseNumber } from './option-values.ts';
import { shortPath } from './run-output.ts';
import { stderr, stdout } from './terminal.ts';
import { interruptible } from './interrupt.ts';

interface Flags {
  readonly store: string;
  readonly port: number;
  readonly export?: string;
}

const defaultPort = 4400;

export function uiCommand(): Command {
  return new Command('ui')
    .option('--store <dir>', 'the folder with the runs', defaults.storeDirectory)
    .option('--port <number>', 'port to listen on at 127.0.0.1; 0 picks a free port', parsePort, defaultPort)
    .option('--export <folder>', 'write the pages as files instead, for a CI artifact or GitHub Pages')
    .action(async ({ store, port, export: folder }: Flags) => {
      const directory = resolve(store);
      if (folder !== undefined) return writeFiles(directory, folder);
      const [{ serveStore }, { readIndex }, { describeEntries }] = await Promise.all([
        import('./ui/serve.ts'),
        import('./ui/store-index.ts'),
        import('../../reports/ui/list.ts'),
      ]);
      const entries = [...(await readIndex(directory)).values()].map(({ entry }) => entry);
      const { address, end } = await serveStore(directory, port);
      // A script may send its signal as soon as it has read the address.
      const signalled = new Promise((resolve) => {
        for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.once(name, resolve);
      });
      stdout.write(`${address}  ${describeEntries(entries)} in ${shortPath(directory)}; Ctrl-C ends it\n`);
      await signalled;
      end();
    });
}

const publishingNote =
  'the pages may quote source lines, logs and data of the tested system. Clew has masked the secrets that it found, but can miss one.';

async function writeFiles(store: string, folder: string): Promise<void> {
  const { exportStore } = await import('./ui/export.ts');
  const line = liveLine(onStderr());
  const written = await interruptible(
    (signal) =>
      exportStore(store, resolve(folder), (done) => {
        // The export then removes its partial files, which would be published with the earlier site.
        signal.throwIfAborted();
        line.show(() => `${count(done, 'run')} written`);
      }),
    (text) => stderr.write(`${text}\n`),
  ).finally(() => line.end());
  stdout.write(`${shortPath(join(resolve(folder), 'index.html'))}  ${count(written, 'run')}\n`);
  stderr.write(`note: ${publishingNote}\n`);
}

function parsePort(text: string): number {
  const port = parseNumber(text);
  if (!Number.isInteger(port) || port < 0 || port > 65_535) throw new InvalidArgumentError('expected 0 to 65535.');
  return port;
}
