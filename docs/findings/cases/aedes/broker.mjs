// Aedes with its sessions and messages in Redis: node broker.mjs REDIS_HOST REDIS_PORT PORT [HOST]
import { createServer } from 'node:net';
import { Aedes } from 'aedes';
import persistence from 'aedes-persistence-redis';

const [host, redisPort, port, own] = process.argv.slice(2);
const broker = await Aedes.createBroker({ persistence: persistence({ host, port: Number(redisPort) }) });
createServer(broker.handle).listen(Number(port), own);
