import nodemailer from 'nodemailer';
import { serve } from '../serve.mjs';

const transport = nodemailer.createTransport({ host: 'mail', port: 25 });
serve(async () => {
  const letter = { from: 'anna@example.com', to: 'ben@example.com', subject: 'Hello', text: 'A letter' };
  const { accepted, rejected, envelope } = await transport.sendMail(letter);
  return { accepted, rejected, envelope };
});
