/** Stands in for CoreDNS. It knows the addresses of Services and of the pods behind them, caches nothing, and forwards nothing. */

import { spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { createInterface } from 'node:readline';

const addresses = new Map<string, string>();

/** `name` and `address` are templates for kubectl. */
function follow(resource: string, name: string, address: string): void {
  const row = `jsonpath={.type} ${name}.{.object.metadata.namespace}.svc.cluster.local ${address}{"\\n"}`;
  const watch = spawn('kubectl', ['get', resource, '-A', '--watch', '--output-watch-events', '-o', row]);
  createInterface(watch.stdout).on('line', (line) => {
    const [type, host = '', found = ''] = line.split(' ');
    if (type === 'DELETED' || !found.includes('.')) addresses.delete(host);
    else addresses.set(host, found);
  });
  watch.on('close', () => setTimeout(() => follow(resource, name, address), 1000));
}

follow('pods', '{.object.spec.hostname}.{.object.spec.subdomain}', '{.object.status.podIP}');
follow('services', '{.object.metadata.name}', '{.object.spec.clusterIP}');

const headerBytes = 12;
const typeA = 1;

function responseTo(query: Buffer): Buffer {
  const labels: string[] = [];
  let at = headerBytes;
  for (let length = query.readUInt8(at); length > 0; length = query.readUInt8(at)) {
    labels.push(query.toString('latin1', at + 1, at + 1 + length));
    at += length + 1;
  }
  const address = addresses.get(labels.join('.'));
  const hasRecord = address !== undefined && query.readUInt16BE(at + 1) === typeA;
  const withQuestion = Buffer.from(query.subarray(0, at + 5));
  // An authoritative response, with "no such name" for an unknown one.
  withQuestion.set([0x85, address === undefined ? 0x83 : 0x80, 0, 1, 0, Number(hasRecord), 0, 0, 0, 0], 2);
  if (!hasRecord) return withQuestion;
  // The record refers to the name in the question, and may be cached for 0 s.
  const record = [0xc0, headerBytes, 0, typeA, 0, 1, 0, 0, 0, 0, 0, 4, ...address.split('.').map(Number)];
  return Buffer.concat([withQuestion, Buffer.from(record)]);
}

const socket = createSocket('udp4').bind(53, process.argv[2]);
socket.on('message', (query, from) => socket.send(responseTo(query), from.port, from.address));
