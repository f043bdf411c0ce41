// An administrator's tool, which prints the state of its node's files.
import { readFileSync } from 'node:fs';

console.log(readFileSync('name.txt', 'utf8'));
