// Prints the type of each name in NAMES, or with CALL the error of calling it.
process.removeAllListeners('warning');
const instances = { 'Navigator.prototype': navigator, 'Blob.prototype': new Blob() };
for (const [owner, name] of JSON.parse(process.env.NAMES)) {
  const isGlobal = /^[A-Z]|^globalThis$/.test(owner);
  const object = isGlobal ? owner.split('.').reduce((of, key) => of[key], globalThis) : require(`node:${owner}`);
  const value = (instances[owner] ?? object)[name];
  try {
    console.log(process.env.CALL ? value() : `${owner}.${name} ${typeof value}`);
  } catch ({ message }) {
    console.log(message);
  }
}
