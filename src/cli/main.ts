/** The command `clew`. It imports nothing before it knows that it needs to: each module delays the start. */

const words = process.argv.slice(2);

// The reader of the output may stop early (`clew list systems | head -1`); that is no failure. 255 says that Clew broke.
process.stdout.on('error', (error: NodeJS.ErrnoException) => process.exit(error.code === 'EPIPE' ? 0 : 255));

if (words.join('\n') === 'list\nsystems') {
  // To load all systems for their names takes three times as long as Node's start. A test keeps the file true.
  const text = process.getBuiltinModule('node:fs').readFileSync(new URL('systems.txt', import.meta.url));
  // eslint-disable-next-line no-restricted-syntax -- Clew's own text
  process.stdout.write(text);
} else {
  await (await import('./commands.ts')).runCommandLine(words);
}
