import '../vault/server.mjs';

console.log(`starting with ${process.env.STORE_PASSWORD}`);
