// A store that runs as a daemon: the supervisor starts a launcher, which starts the server and exits.
const { spawn } = require('node:child_process');
const fs = require('node:fs');
const { createServer } = require('node:http');

const [stage, ...flags] = process.argv.slice(2);
const start = (next) =>
  spawn(process.execPath, [__filename, next, ...flags], { detached: true, stdio: 'ignore', env: {} }).unref();
const read = (file) => (fs.existsSync(file) ? fs.readFileSync(file, 'utf8') : '');

function exists(pid) {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

if (stage === 'supervisor') {
  // As in many start scripts, a zombie counts as running.
  if (flags.includes('pid-file') && read('pid') !== '' && exists(Number(read('pid')))) throw new Error('it still runs');
  process.on('SIGTERM', () => {
    if (flags.includes('wipes-on-term')) fs.rmSync('count', { force: true });
    if (!flags.includes('ignores-term')) process.exit(0);
  });
  start('launcher');
  setInterval(() => undefined, 60_000);
} else if (stage === 'launcher') {
  start('server');
} else {
  fs.writeFileSync('pid', String(process.pid));
  let count = read('count').length;
  createServer((_, response) => {
    if (!flags.includes('memory-only')) fs.appendFileSync('count', '.');
    response.end(String(count++));
  }).listen(8080);
}
