import * as Sentry from '@sentry/node';
import { serve } from '../serve.mjs';
import { sink } from './sink.mjs';

const heard = await sink(3000);
Sentry.init({ dsn: 'http://key@127.0.0.1:3000/1' });
serve(async () => {
  Sentry.captureException(new Error('boom'));
  const { body } = await heard((request) => request.body.includes('"exception"'));
  const [{ type, value }] = JSON.parse(body.split('\n').find((line) => line.includes('"exception"'))).exception.values;
  return { type, value };
});
