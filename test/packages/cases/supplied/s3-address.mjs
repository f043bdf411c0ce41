// s3rver takes any name but that of its machine for a bucket, and network namespaces have the name of the real machine.
import { lookup } from 'node:dns/promises';

process.env.S3 = (await lookup('s3')).address;
await import('./s3.svc.mjs');
