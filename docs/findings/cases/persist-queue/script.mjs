// persist-queue 1.1.0. Mended in: none.
// A process takes an item, and ends before `task_done`: once after a further put, and once without.
import { execFileSync } from 'node:child_process';
import { installPython, newFolder } from '../programs.mjs';
import { verdict } from '../servers.mjs';

const python = installPython();
function firstItemAfter(step) {
  const options = { cwd: newFolder(), encoding: 'utf8' };
  const run = (code) =>
    execFileSync(python, ['-c', `import os, persistqueue; q = persistqueue.Queue('q', tempdir='.'); ${code}`], options);
  run(`q.put('a'); q.get(); ${step}; os._exit(0)`);
  return run('print(q.get_nowait())').trim();
}
const [alone, afterPut] = [firstItemAfter('pass'), firstItemAfter("q.put('b')")];
verdict(alone === 'a' && afterPut !== 'a', `a is not done; the next start gets ${alone}, but after a put ${afterPut}`);
