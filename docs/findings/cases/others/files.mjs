import { readFile } from 'node:fs/promises';

const absent = (error) => (error.code === 'ENOENT' ? null : Promise.reject(error));
const plain = (write, path) => ({
  read: () => readFile(path, 'utf8').then(JSON.parse, absent),
  write: (data) => write(path, JSON.stringify(data)),
});

const libraries = {
  'write-file-atomic': async (cwd) => plain((await import('write-file-atomic')).default, `${cwd}/file`),
  atomically: async (cwd) => plain((await import('atomically')).writeFile, `${cwd}/file`),
  async conf(cwd) {
    const { default: Conf } = await import('conf');
    let conf;
    return { read: async () => (conf = new Conf({ cwd })).get('data'), write: async (data) => conf.set('data', data) };
  },
  async 'node-json-db'(cwd) {
    const { Config, JsonDB } = await import('node-json-db');
    // The last argument is syncOnSave.
    const db = new JsonDB(new Config(`${cwd}/file`, true, false, '/', true));
    return {
      read: async () => ((await db.exists('/data')) ? db.getData('/data') : null),
      write: (data) => db.push('/data', data),
    };
  },
};

export const start = ({ directory, settings: { library = 'write-file-atomic' } }) => libraries[library](directory);
