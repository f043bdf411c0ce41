// Keys, signatures and encryption: real OpenSSL takes what the seed has made, also where a callback waits for it.
import crypto from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { promisify } from 'node:util';

const { constants, KeyObject } = crypto;
const { RSA_PKCS1_PSS_PADDING, RSA_PKCS1_PADDING, RSA_NO_PADDING } = constants;
const text = Buffer.from('a message');
const tried = (name, action) => {
  try {
    console.log(name, action());
  } catch ({ name: kind, code, message }) {
    console.log(name, kind, code, message);
  }
};

// Tokens, as packages for JSON Web Tokens make them.
const rsa = crypto.generateKeyPairSync('rsa', { modulusLength: 2048 });
const curves = { ES256: 'P-256', ES384: 'P-384', ES512: 'P-521', ES256K: 'secp256k1' };
const encode = (value) => Buffer.from(JSON.stringify(value)).toString('base64url');
function token(alg, { privateKey, publicKey }, more = {}) {
  const hash = `RSA-SHA${alg.slice(2, 5)}`;
  const body = `${encode({ alg })}.${encode({ sub: 'me' })}`;
  const pem = privateKey.export({ type: 'pkcs8', format: 'pem' });
  for (const key of [pem, privateKey]) {
    const signature = crypto
      .createSign(hash)
      .update(body)
      .sign({ key, ...more }, 'base64');
    const isRight = crypto
      .createVerify(hash)
      .update(body)
      .verify({ key: publicKey, ...more }, signature, 'base64');
    const isOther = crypto
      .createVerify(hash)
      .update(`${body}x`)
      .verify({ key: publicKey, ...more }, signature, 'base64');
    console.log(alg, isRight, isOther, more.dsaEncoding === undefined || Buffer.from(signature, 'base64').length);
  }
}
for (const alg of ['RS256', 'RS512']) token(alg, rsa);
for (const alg of ['PS256', 'PS384', 'PS512']) {
  token(alg, rsa, { padding: RSA_PKCS1_PSS_PADDING, saltLength: constants.RSA_PSS_SALTLEN_DIGEST });
}
for (const [alg, namedCurve] of Object.entries(curves)) {
  const pair = crypto.generateKeyPairSync('ec', { namedCurve });
  token(alg, pair, { dsaEncoding: 'ieee-p1363' });
  token(alg, pair);
}
for (const type of ['ed25519', 'ed448']) {
  const { privateKey, publicKey } = crypto.generateKeyPairSync(type);
  console.log(type, crypto.verify(null, text, publicKey, crypto.sign(null, text, privateKey)));
  tried(type, () => crypto.createSign('sha256').update(text).sign(privateKey));
}

// Digests longer and shorter than the curve, and lengths of salt.
const small = crypto.generateKeyPairSync('ec', { namedCurve: 'secp224r1' });
for (const hash of ['md5', 'sha512', null, 'shake128']) {
  tried(hash, () => crypto.verify(hash, text, small.publicKey, crypto.sign(hash, text, small.privateKey)));
}
for (const saltLength of [undefined, 0, 7, 222, 223, constants.RSA_PSS_SALTLEN_MAX_SIGN]) {
  const options = { padding: RSA_PKCS1_PSS_PADDING, saltLength };
  const sign = () => crypto.sign('sha256', text, { key: rsa.privateKey, ...options });
  tried(saltLength, () => crypto.verify('sha256', text, { key: rsa.publicKey, ...options }, sign()));
}
const strict = { modulusLength: 1027, hashAlgorithm: 'sha256', mgf1HashAlgorithm: 'sha1', saltLength: 20 };
for (const options of [{ modulusLength: 1024 }, strict]) {
  const { privateKey, publicKey } = crypto.generateKeyPairSync('rsa-pss', options);
  console.log(privateKey.asymmetricKeyDetails);
  for (const more of [{}, { saltLength: 19 }, { saltLength: 25 }, { padding: 1 }, { padding: 6 }]) {
    for (const hash of ['sha256', 'RSA-SHA256', 'sha1', null]) {
      const sign = () => crypto.sign(hash, text, { key: privateKey, ...more });
      tried(`${JSON.stringify(more)} ${hash}`, () => crypto.verify(hash, text, publicKey, sign()));
    }
  }
}

// Keys of all types, in all forms.
const types = {
  ...{ rsa: { modulusLength: 512, publicExponent: 3 }, ec: { namedCurve: 'P-256', paramEncoding: 'explicit' } },
  ...{ ed25519: undefined, x25519: {}, x448: {}, dh: { group: 'modp5' }, 'ml-dsa-44': {}, 'ml-kem-768': {} },
};
for (const [type, options] of Object.entries(types)) {
  const { privateKey, publicKey } = crypto.generateKeyPairSync(type, options);
  const der = { format: 'der', type: 'pkcs8' };
  const again = crypto.createPrivateKey({ key: privateKey.export(der), ...der });
  console.log(type, privateKey.type, publicKey.type, publicKey.asymmetricKeyType, again.equals(privateKey));
  console.log(crypto.createPublicKey(again).equals(publicKey), privateKey instanceof KeyObject);
}
const encodings = [
  { type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'top secret' },
  { type: 'pkcs8', format: 'der', cipher: 'des-ede3-cbc', passphrase: 'top secret' },
  { type: 'pkcs1', format: 'pem', cipher: 'aes-128-cbc', passphrase: 'top secret' },
  { type: 'pkcs1', format: 'der' },
  { type: 'pkcs8', format: 'pem', cipher: 'none', passphrase: 'top secret' },
  { type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc' },
];
for (const privateKeyEncoding of encodings) {
  const publicKeyEncoding = { type: 'spki', format: 'pem' };
  tried(JSON.stringify(privateKeyEncoding), () => {
    const options = { modulusLength: 1024, publicKeyEncoding, privateKeyEncoding };
    const { privateKey, publicKey } = crypto.generateKeyPairSync('rsa', options);
    const key = crypto.createPrivateKey({ key: privateKey, ...privateKeyEncoding });
    const lines = typeof privateKey === 'string' ? privateKey.split('\n') : [];
    const isPair = crypto.createPublicKey(publicKey).equals(crypto.createPublicKey(key));
    return [isPair, privateKey.length > 500, lines.every((line) => line.length <= 64), lines[0]];
  });
}
const jwk = rsa.privateKey.export({ format: 'jwk' });
console.log(Object.keys(jwk), crypto.createPrivateKey({ key: jwk, format: 'jwk' }).equals(rsa.privateKey));
tried('pair', () => crypto.generateKeyPairSync('rsa'));
tried('pair', () => crypto.generateKeyPairSync('rsa', { modulusLength: 'many' }));
tried('pair', () => crypto.generateKeyPairSync('rsa', { modulusLength: 100 }));
tried('pair', () => crypto.generateKeyPairSync('none'));
tried('pair', () => crypto.generateKeyPairSync('ec', { namedCurve: 'none' }));
for (const [type, length] of [
  ['hmac', 100],
  ['aes', 192],
  ['aes', 5],
]) {
  tried(type, () => crypto.generateKeySync(type, { length }).export().length);
}

// Encryption.
for (const options of [{}, { oaepHash: 'sha256', oaepLabel: Buffer.from('l') }, { padding: RSA_PKCS1_PADDING }]) {
  for (const key of [rsa.publicKey, rsa.privateKey, rsa.publicKey.export({ type: 'pkcs1', format: 'pem' })]) {
    const secret = crypto.publicEncrypt({ key, ...options }, text);
    console.log(secret.length, crypto.privateDecrypt({ key: rsa.privateKey, ...options }, secret).toString());
  }
}
tried('too long', () => crypto.publicEncrypt(rsa.publicKey, Buffer.alloc(215)));
tried('too long', () => crypto.publicEncrypt({ key: rsa.publicKey, padding: RSA_PKCS1_PADDING }, Buffer.alloc(246)));
tried('no padding', () => crypto.publicEncrypt({ key: rsa.publicKey, padding: RSA_NO_PADDING }, text));
tried('no hash', () => crypto.publicEncrypt({ key: rsa.publicKey, oaepHash: 'none' }, text));
tried('no key', () => crypto.publicEncrypt('none', text));

// Secrets of two sides.
const sides = [
  ...[() => crypto.createECDH('secp256k1'), () => crypto.ECDH('prime256v1')],
  ...[() => crypto.getDiffieHellman('modp14'), () => crypto.createDiffieHellmanGroup('modp5')],
];
for (const make of sides) {
  const [one, other] = [make(), make()];
  const keys = [one.generateKeys(), Buffer.from(other.generateKeys('hex'), 'hex')];
  console.log(one.computeSecret(keys[1]).equals(other.computeSecret(keys[0])), one.computeSecret(keys[1]).length);
  console.log(one.getPublicKey().equals(keys[0]), one.getPublicKey('hex') === other.getPublicKey('hex'));
}
const points = crypto.createECDH('secp256k1');
console.log(points.generateKeys('base64', 'compressed').length, points instanceof crypto.ECDH);
const group = crypto.createDiffieHellman(512);
console.log(group.generateKeys().length > 60, group.verifyError, group.getPrime().length, group.getGenerator('hex'));
const partner = crypto.createDiffieHellman(group.getPrime(), group.getGenerator());
partner.setPrivateKey(Buffer.from([5]));
console.log(partner.generateKeys('hex').slice(-2), group instanceof crypto.DiffieHellman);
console.log(group.computeSecret(partner.getPublicKey()).equals(partner.computeSecret(group.getPublicKey())));
tried('small group', () => crypto.createDiffieHellman(100));

// Primes.
const prime = crypto.generatePrimeSync(256, { bigint: true });
console.log(prime.toString(2).length, crypto.checkPrimeSync(prime), crypto.generatePrimeSync(12).byteLength);
const chosen = crypto.generatePrimeSync(64, { add: 1000n, rem: 7n, bigint: true });
console.log(chosen % 1000n, crypto.checkPrimeSync(chosen));
const safe = crypto.generatePrimeSync(128, { safe: true, bigint: true });
console.log(
  crypto.checkPrimeSync(safe),
  crypto.checkPrimeSync(safe >> 1n),
  crypto.generatePrimeSync(3, { safe: true }),
);
for (const given of [
  [1],
  [0],
  ['x'],
  [8, { add: 1024n }],
  [8, { add: 10n, rem: 10n }],
  [4, { safe: true }],
  [8, null],
]) {
  tried('prime', () => crypto.generatePrimeSync(...given));
}

// Callbacks, each after the one before. What they get in the place of an error differs.
const ec = crypto.generateKeyPairSync('ec', { namedCurve: 'P-256' });
const x = crypto.generateKeyPairSync('x25519');
const argon = { message: 'p', nonce: Buffer.alloc(16), parallelism: 1, tagLength: 8, memory: 64, passes: 1 };
const calls = {
  sign: ['sha256', text, ec.privateKey],
  verify: ['sha256', text, ec.publicKey, crypto.sign('sha256', text, ec.privateKey)],
  diffieHellman: [{ privateKey: x.privateKey, publicKey: x.publicKey }],
  generateKeyPair: ['ec', { namedCurve: 'P-256' }],
  generateKey: ['aes', { length: 128 }],
  generatePrime: [64],
  checkPrime: [7n],
  hkdf: ['sha256', 'k', 's', 'i', 8],
  scrypt: ['p', 's', 8, { N: 2 }],
  pbkdf2: ['p', 's', 1, 8, 'sha1'],
  argon2: ['argon2id', argon],
  randomBytes: [8],
  randomFill: [new Uint16Array(8), 1, 2],
  randomInt: [5, 6],
};
const shape = (value) => (typeof value === 'object' ? (value?.constructor.name ?? null) : typeof value);
for (const [name, given] of Object.entries(calls)) {
  const { promise, resolve } = Promise.withResolvers();
  let isSync = true;
  const returned = crypto[name](...given, (...got) => resolve([isSync, ...got.map(shape)]));
  isSync = false;
  console.log(name, returned, ...(await promise));
  console.log(shape(await promisify(crypto[name])(...given)));
  tried(name, () => typeof crypto[name](...given, 'no function'));
}
console.log(Object.keys(await promisify(crypto.generateKeyPair)('ed25519', undefined)));
// Node throws what is wrong with the arguments; OpenSSL's errors come to the callback.
const wrong = {
  sign: [
    ['none', text, rsa.privateKey],
    ['sha256', text, 'none'],
    ['sha256', text, crypto.generateKeyPairSync('ed25519').privateKey],
  ],
  verify: [['sha256', text, 'none', text]],
  generateKeyPair: [
    ['ec', { namedCurve: 'none' }],
    ['rsa', { modulusLength: 100 }],
  ],
  generatePrime: [[1], [8, { add: 1024n }]],
  scrypt: [['p', 's', 8, { N: 3 }]],
  diffieHellman: [[{ privateKey: ec.privateKey, publicKey: small.publicKey }]],
};
for (const [name, all] of Object.entries(wrong)) {
  for (const given of all) {
    await new Promise((resolve) => {
      tried(name, () => crypto[name](...given, ({ code, message }) => resolve(console.log('later', code, message))));
      setTimeout(resolve, 200);
    });
  }
}

// Streams.
const signer = crypto.createSign('sha256');
await pipeline(Readable.from(['a ', 'message']), signer);
console.log(signer instanceof crypto.Sign, crypto.verify('sha256', text, ec.publicKey, signer.sign(ec.privateKey)));
const verifier = crypto.createVerify('sha256');
verifier.end(text);
await once(verifier, 'finish');
console.log(verifier.verify(ec.publicKey, crypto.sign('sha256', text, ec.privateKey), 'hex'));
const hash = crypto.createHash('sha256');
Readable.from([text]).pipe(hash);
console.log((await once(hash, 'readable')).length, hash.read().toString('hex'));
const cipher = crypto.createCipheriv('aes-128-ctr', Buffer.alloc(16), Buffer.alloc(16));
const chunks = [];
await pipeline(Readable.from([text]), cipher, async (all) => {
  for await (const chunk of all) chunks.push(chunk);
});
console.log(Buffer.concat(chunks).toString('hex'));
tried('sign', () => crypto.createSign('none'));
tried('sign', () => crypto.createSign('sha256').update(5));
tried('sign', () => crypto.createSign('sha256').update('x').sign());
tried('sign', () => crypto.createSign('sha256').update('x').sign('none'));
tried('sign', () => crypto.createSign('sha256').update('x').sign({ key: ec.privateKey, dsaEncoding: 'none' }));

// Random values.
console.log(/^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/.test(crypto.randomUUID()));
const id = crypto.randomUUIDv7();
console.log(id[14], Math.abs(parseInt(id.replace('-', '').slice(0, 12), 16) - Date.now()) < 10_000);
const filled = crypto.randomFillSync(new Uint16Array(8), 2, 4);
console.log(filled[0], filled[1], filled[6], filled[7], crypto.randomFillSync(new ArrayBuffer(4)).byteLength);
for (const given of [['x'], [Buffer.alloc(4), 5], [Buffer.alloc(4), 2, 3], [Buffer.alloc(4), 'x']]) {
  tried('fill', () => crypto.randomFillSync(...given));
}
tried('values', () => crypto.getRandomValues(new Float32Array(2)).length);
tried('values', () => crypto.getRandomValues(new Uint8Array(65_537)).length);
tried('values', () => crypto.getRandomValues(new Uint8Array(65_536)).length);
console.log(crypto.getMacs().length > 0);
console.log(crypto.createMac('hmac', Buffer.from('key'), { digest: 'sha256' }).update('a message').final('hex'));
const bundle = readFileSync(new URL('./parts/keys/localhost.p12', import.meta.url));
const { privateKey: bundled, certificate } = crypto.parsePKCS12(bundle, { passphrase: 'test' });
console.log(
  certificate.subject,
  crypto.verify('sha256', text, certificate.publicKey, crypto.sign('sha256', text, bundled)),
);
