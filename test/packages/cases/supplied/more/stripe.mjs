import Stripe from 'stripe';
import { serve } from '../serve.mjs';
import { sink } from './sink.mjs';

const heard = await sink(3000, { id: 'cus_1', object: 'customer' });
const stripe = new Stripe('sk_test_none', { host: '127.0.0.1', port: 3000, protocol: 'http', telemetry: false });
serve(async () => {
  const { id } = await stripe.customers.create({ email: 'anna@example.com' });
  const signed = { payload: '{"id":"evt_1"}', secret: 'whsec_none' };
  const header = stripe.webhooks.generateTestHeaderString(signed);
  return [id, await heard(() => true), stripe.webhooks.constructEvent(signed.payload, header, signed.secret)];
});
