import { dirname } from 'node:path';

/** The fields of a service whose registers are read by `GET /key`, and written by `PUT /key/value`. */
export const registers = {
  workloads: ['register'],
  sizes: [1],
  port: 8080,
  client({ host }) {
    async function request(method, path) {
      const response = await fetch(`http://${host}:8080/${path}`, { method });
      const text = await response.text();
      if (!response.ok) throw new Error(text);
      return text;
    }
    return {
      async read(key) {
        const text = await request('GET', key);
        // Damaged bytes are a wrong result, not a failed request.
        return text === '' ? null : /^\d+$/.test(text) ? Number(text) : text;
      },
      write: (key, value) => request('PUT', `${key}/${value}`),
    };
  },
};

const cases = dirname(import.meta.dirname);

/** Runs Python with the packages of requirements.txt. */
export const python = (...words) => ({
  command: [`${cases}/.venv/bin/python`, ...words],
  env: { PYTHONPATH: import.meta.dirname },
});

/** Runs a class that `buildJava` has built. */
export const java = (name) => ({
  command: ['java', '-cp', `${cases}/target/classes:${cases}/target/dependency/*`, name],
});
