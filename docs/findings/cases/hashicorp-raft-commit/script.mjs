// hashicorp/raft 1.8.0. Mended in: none.
// Needs Go. With `--control` no write to the log is slow.
import { execFileSync } from 'node:child_process';
import { buildGo } from '../programs.mjs';
import { verdict } from '../servers.mjs';

const program = buildGo(import.meta.dirname);
const [oldLeader, newLeader] = JSON.parse(execFileSync(program, process.argv.slice(2))).map((all) => all.join(', '));
verdict(oldLeader !== newLeader, `the old leader has applied ${oldLeader}; the new one ${newLeader}`);
