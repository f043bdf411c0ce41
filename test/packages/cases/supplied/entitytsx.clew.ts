import { system as plain } from './entity.clew.ts';

export const system = {
  ...plain,
  run: () => ({ command: ['node', '--import', 'tsx', 'entity.svc.ts'], cwd: '.' }),
};
