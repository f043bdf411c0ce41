// hashicorp/raft 1.8.0. Mended in: none.
// Needs Go. With `--control` a heartbeat arrives after the snapshot.
import { execFileSync } from 'node:child_process';
import { buildGo } from '../programs.mjs';
import { verdict } from '../servers.mjs';

const program = buildGo(import.meta.dirname);
const hasLeader = JSON.parse(execFileSync(program, process.argv.slice(2)));
verdict(!hasLeader, `two connected nodes of three elected ${hasLeader ? 'a leader' : 'no leader in 30 s'}`);
