/** A compose project whose only bug is in a mounted folder. If that arrives empty, the project passes. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** `image` has BusyBox. Returns the compose file. */
export function writeMountedConfig(folder: string, image: string, mode: 'safe' | 'careless'): string {
  mkdirSync(join(folder, 'conf.d'), { recursive: true });
  writeFileSync(join(folder, 'conf.d/mode'), `${mode}\n`);
  writeFileSync(join(folder, 'check.sh'), 'mode=$(wget -qO- server/mode) && echo "$mode" && [ "$mode" = safe ]\n');
  const services = {
    server: {
      image,
      command: ['sh', '-c', 'mkdir -p /www; echo safe > /www/mode; cp /conf.d/mode /www; exec httpd -f -h /www'],
      volumes: ['./conf.d:/conf.d:ro'],
    },
    tests: {
      image,
      command: ['sleep', 'infinity'],
      volumes: ['./check.sh:/check.sh:ro', './missing:/missing'],
      labels: { 'clew.test': 'sh /check.sh', 'clew.violation-pattern': 'careless' },
    },
  };
  const file = join(folder, 'compose.yml');
  writeFileSync(file, JSON.stringify({ services }));
  return file;
}
