// Builds the package where npm installs it from a git URL: a repository has no `dist`. Here npm works in a clone of its own, and
// was called elsewhere. In a checkout the sources run as they are, and `npm ci` has nothing to wait for.
const { execSync } = require('node:child_process');
const { writeFileSync } = require('node:fs');
const { relative } = require('node:path');

/**
 * npm hides what scripts print, so this goes to the terminal itself.
 *
 * @param {string} line
 */
function say(line) {
  try {
    if (process.platform !== 'win32') writeFileSync('/dev/tty', `\r${line}\n`, { flag: 'r+' });
  } catch {
    // No terminal: nobody waits.
  }
}

const calledIn = process.env['INIT_CWD'] ?? process.cwd();
if (relative(process.cwd(), calledIn).startsWith('..')) {
  say('clew: building from git, which takes some seconds; the packages of a release are built already');
  execSync('npm run build', { stdio: 'inherit' });
}
