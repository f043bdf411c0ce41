/** `clew test compose.yml`: a project's own tests on Docker. */

import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { clewAlone } from '../cli/clew.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { buildBusybox } from './busybox.ts';

const folder = temporaryFolder('compose-tests');

it('the templates of an image run on Docker, and their exits and assertions are the verdict', async () => {
  const image = basename(folder);
  const assertion = {
    antithesis_assert: { assert_type: 'always', message: 'sums agree', condition: false, hit: true },
  };
  const scripts = {
    parallel_driver_get: 'wget -qO /dev/null http://web/hostname',
    anytime_killed: 'if mkdir /once; then kill -9 $$; fi',
    finally_fail: `echo '${JSON.stringify(assertion)}' >>$ANTITHESIS_SDK_LOCAL_OUTPUT; echo a row is lost; exit 3`,
  };
  mkdirSync(join(folder, 'image/main'), { recursive: true });
  for (const [name, script] of Object.entries(scripts))
    writeFileSync(join(folder, 'image/main', name), `#!/bin/sh\n${script}`, { mode: 0o755 });
  buildBusybox(join(folder, 'image'), image, 'COPY main /opt/antithesis/test/v1/main');
  onTestFinished(() => void execFileSync('docker', ['rmi', image]));
  const services = {
    web: {
      image,
      command: 'httpd -f -h /etc',
      healthcheck: { test: 'wget -qO- http://127.0.0.1/hostname', interval: '1s', retries: 60 },
    },
    tests: { image, command: 'sleep infinity', depends_on: ['web'], labels: { 'clew.recovery': '1' } },
    worker: { image, command: 'sh -c "exit 4"', restart: 'always', labels: { 'clew.faults': 'false' } },
  };
  writeFileSync(join(folder, 'compose.yml'), JSON.stringify({ services, networks: { default: { internal: true } } }));

  const { code, stderr } = await clewAlone(
    'test compose.yml --faults none --time-limit 2 --seed 1'.split(' '),
    {},
    undefined,
    folder,
  );
  expect(code, stderr).toBe(1);
  const read = (file: string): string => readFileSync(join(folder, 'store/latest', file), 'utf8');
  expect(read('results.json')).toContain('tests/main/finally_fail exited with code 3: a row is lost');
  expect(read('results.json')).toContain('the assertion is false on tests');
  expect(read('results.json')).toContain('anytime_killed exited with code 137');
  expect(read('results.json')).toContain('it still exits with code 4');
  expect(read('report.html')).not.toContain('&quot;kind&quot;');
  expect(read('history.jsonl')).toMatch(/"reach".*"value":true/);
  const id = execFileSync('docker', ['inspect', '--format={{.Id}}', image], { encoding: 'utf8' }).trim();
  expect(JSON.parse(read('schedule.json'))).toMatchObject({ containers: { [`image ${image}`]: id } });
  expect(read('report.html')).toContain('should have passed');
  expect(read('report.html')).not.toMatch(/been rejected|did not happen/);
  expect(read('services/tests.log')).toContain('a row is lost');
});
