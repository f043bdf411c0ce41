// buntdb 1.4.0. Mended in: none.
// Runs script/main.go, which needs Go and Linux.
import { execFileSync } from 'node:child_process';

execFileSync('go', ['run', './script'], { cwd: import.meta.dirname, stdio: 'inherit' });
