import { connect, createServer } from 'node:net';

const path = '/tmp/server.sock';
const print = ({ syscall, code }) => console.log(syscall, code);

connect(path)
  .on('error', print)
  .on('close', () => createServer().on('error', print).listen(path));
