// Builds what cases start from. With names of cases, only what these need.
import { execFileSync } from 'node:child_process';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';

const asked = process.argv.slice(2);
const isAsked = (...names) => asked.length === 0 || names.some((name) => asked.includes(name));
const env = { ...process.env, NEXT_TELEMETRY_DISABLED: '1', CHECKPOINT_DISABLE: '1' };
const run = (program, ...words) => execFileSync(program, words, { env, stdio: ['ignore', 'pipe', 'pipe'] });
const tool = (name, ...words) => run(`node_modules/.bin/${name}`, ...words);

copyFileSync('dot.env', '.env');
const described = JSON.parse(readFileSync('package.json', 'utf8'));
writeFileSync('package.json', JSON.stringify({ ...described, scripts: { start: 'node started.mjs' } }));
const certificate = '-x509 -newkey rsa:2048 -nodes -subj /CN=localhost -keyout key.pem -out cert.pem';
run('openssl', 'req', ...certificate.split(' '));
if (isAsked('nest', 'nestdist', 'typeorm', 'typeormdist')) {
  tool('tsc', '-p', '.');
  for (const file of ['probe.mjs', 'serve.mjs']) copyFileSync(file, `dist/${file}`);
}
if (isAsked('bundled')) {
  const options = '--bundle --minify --sourcemap --platform=node --outfile=dist/bundle.cjs';
  tool('esbuild', 'koa.svc.mjs', ...options.split(' '));
}
if (isAsked('next')) tool('next', 'build', 'more/site', '--webpack');
if (isAsked('prisma')) {
  // The engine for migrations would be downloaded, and generating needs none.
  env.PRISMA_SCHEMA_ENGINE_BINARY = process.execPath;
  tool('prisma', 'generate', '--schema', 'more/schema.prisma');
}
