/** Services in Go. */

import { guessPort, sourcesOf, type Project, type Service, type Stack } from '../project.ts';

const manifest = /^go\.mod$/;
const serving = /ListenAndServe|http\.Serve|\b(?:gin|echo|fiber)\.(?:New|Default)\(/;

function inspect(project: Project): Service {
  const { read } = project;
  const sources = sourcesOf(project, /\.go$/, manifest);
  const mains = sources.filter((file) => {
    const text = read(file);
    return /^package main\b[^]*^func main\(/m.test(text) && !/^\/\/go:build ignore/m.test(text);
  });
  const servers = sources.filter((file) => serving.test(read(file)));
  const servingMains = mains.filter((file) => servers.includes(file));
  const candidates = servingMains.length > 0 ? servingMains : mains;
  const main = candidates.find((file) => /server|api/.test(file)) ?? candidates[0];
  return {
    runtime: 'go',
    isServer: main !== undefined && servers.length > 0,
    command: {
      value: main === undefined ? null : ['go', 'run', ['.', ...main.split('/').slice(0, -1)].join('/')],
      ...(candidates.length > 1 && { todo: 'check that this package is the service' }),
    },
    port: guessPort(project, [
      ...(main === undefined ? [] : [main]),
      ...servers,
      ...sources.filter((file) => file.endsWith('config.go')),
    ]),
    packages: Array.from(read('go.mod').matchAll(/^(?:require)?\s+(\S+) v\S+$/gm), ([, name = '']) => name),
  };
}

export const go: Stack = { manifest, inspect };
