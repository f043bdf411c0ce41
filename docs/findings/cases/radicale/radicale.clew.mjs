// Each register is a contact in an address book.
import { defineSystem } from 'clew/system';
import { python } from '../registers/registers.mjs';

async function request({ host }, method, path, body) {
  const headers = { authorization: `Basic ${btoa('anna:')}` };
  const response = await fetch(`http://${host}:5232/anna/contacts/${path}`, { method, headers, body });
  const text = await response.text();
  if (method === 'GET' && response.status === 404) return null;
  if (!response.ok) throw new Error(`${response.status} ${text}`);
  return text;
}

const addressBook = `<mkcol xmlns="DAV:"><set><prop><resourcetype>
  <collection/><addressbook xmlns="urn:ietf:params:xml:ns:carddav"/>
</resourcetype></prop></set></mkcol>`;
const contact = (key, value) => `BEGIN:VCARD\r\nVERSION:3.0\r\nUID:${key}\r\nFN:${value}\r\nEND:VCARD\r\n`;

export const system = defineSystem({
  name: 'radicale',
  workloads: ['register'],
  sizes: [1],
  port: 5232,
  run: () => python('-m', 'radicale', '--hosts=0.0.0.0:5232', '--auth-type=none', '--storage-filesystem-folder=data'),
  setup: ([node]) => request(node, 'MKCOL', '', addressBook),
  client: (node) => ({
    async read(key) {
      const text = await request(node, 'GET', `${key}.vcf`);
      return text === null ? null : Number(/^FN:(\d+)/m.exec(text)[1]);
    },
    write: (key, value) => request(node, 'PUT', `${key}.vcf`, contact(key, value)),
  }),
});
