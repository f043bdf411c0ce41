import { createServer } from 'node:http';

const values = new Map();

createServer(({ url }, response) => {
  const [, key, value] = url.split('/');
  if (value !== undefined) {
    values.set(key, value);
    console.log('the write is not replicated');
  }
  response.end(values.get(key) ?? 'null');
}).listen(8080);
