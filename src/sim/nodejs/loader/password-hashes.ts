/**
 * Remembers the password hashes of `bcryptjs`, which also stands in for `bcrypt`. A service without a model signs up the
 * same users in every trial and replay, and hashing would take most of the time. So each new salt is the same, and each
 * hash is computed once in a thread. The hashes are real ones: those in fixtures still match.
 */

const hashes = new Map<string, unknown>();
const hashesMax = 10_000;
const globalName = 'clew.passwordHashes';

const randomSalt = /\brandom(?:Bytes)?\(BCRYPT_SALT_LEN\)/;
const header = 'function _crypt(b, salt, rounds, callback, progressCallback) {';
/**
 * On one line, so that stack traces keep their line numbers. The callback's timing does not depend on the cache: the
 * computation gets a clock of its own, since many readings of the simulated one take virtual time.
 */
const remembering = `${header}
  var known = globalThis[Symbol.for('${globalName}')], key = [rounds, salt, '', b].join();
  try { if (!known.has(key)) known.set(key, _computeCrypt(b, salt, rounds)); }
  catch (error) { if (!callback) throw error; return void nextTick(callback.bind(this, error)); }
  if (!callback) return known.get(key);
  nextTick(callback.bind(this, null, known.get(key)));
} ${header.replace('_crypt', '_computeCrypt')} var Date = { now: () => 0 };`.replaceAll('\n', ' ');

const edited = new Map<string, string>();

/** The source to run in place of a file's. `global` is the `globalThis` of the process. */
export function rememberingHashes(path: string, source: string, global: object): string {
  if (!/[\\/]node_modules[\\/]bcryptjs[\\/]/.test(path) || !source.includes(header)) return source;
  if (hashes.size > hashesMax) hashes.clear();
  Object.defineProperty(global, Symbol.for(globalName), { value: hashes, configurable: true });
  const text =
    edited.get(source) ?? source.replace(randomSalt, 'new Array(BCRYPT_SALT_LEN).fill(0)').replace(header, remembering);
  edited.set(source, text);
  return text;
}
