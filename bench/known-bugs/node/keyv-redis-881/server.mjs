// Preferences of teams, with a namespace for each team.
import KeyvRedis from '@keyv/redis';
import express from 'express';
import Redis from 'ioredis';
import Keyv from 'keyv';

// A write that is sent again could undo a later one.
const redis = new Redis({ host: 'redis', autoResendUnfulfilledCommands: false }).setMaxListeners(0);
redis.on('error', (error) => console.error(error.message));
const teams = new Map();

function preferences(team) {
  if (!teams.has(team))
    teams.set(
      team,
      new Keyv({ store: new KeyvRedis(redis), namespace: team }).on('error', () => {}),
    );
  return teams.get(team);
}

const app = express().use(express.json());
app.get('/teams/:team/:key', async ({ params: { team, key } }, response) => {
  response.json((await preferences(team).get(key)) ?? null);
});
app.put('/teams/:team/:key', async ({ params: { team, key }, body }, response) => {
  await preferences(team).set(key, body.value);
  response.end();
});
app.delete('/teams/:team{/:key}', async ({ params: { team, key } }, response) => {
  await (key === undefined ? preferences(team).clear() : preferences(team).delete(key));
  response.end();
});
app.use((error, request, response, _next) => response.status(500).json({ error: error.message }));
app.listen(3000);
