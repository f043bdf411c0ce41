// This function calls back at a time of the real machine.
globalThis[Symbol.for('elsewhere')](() => console.log(`goes on: ${Date.now()}`));
setInterval(() => undefined, 1);
