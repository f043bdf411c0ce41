// Temporary files, files as blobs, and ZIP archives.
import fs from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { promisify } from 'node:util';
import zlib from 'node:zlib';

const shown = (path) => [String(path).replace(/\w{6}$/, ''), fs.statSync(path).mode.toString(8), fs.readFileSync(path)];
for (const make of [fs.mkstempSync, promisify(fs.mkstemp)]) {
  for (const prefix of ['text-', Buffer.from('bytes-')]) {
    const { path, fd } = await make(prefix);
    fs.writeSync(fd, 'a');
    fs.closeSync(fd);
    console.log(typeof path, shown(path));
  }
}
const { path, handle } = await fs.promises.mkstemp('handle-');
await handle.writeFile('héllo');
await handle.close();
console.log(shown(path));

const blob = fs.openAsBlobSync(path, { type: 'text/plain' });
console.log(blob instanceof Blob, blob.type, await blob.text(), await Array.fromAsync(blob.textStream()));
console.log(await (await fs.openAsBlob(path)).text());
for (const call of [fs.mkstempSync, fs.promises.mkstemp, fs.mkdtempSync, fs.openAsBlobSync]) {
  await Promise.try(call, 'missing/a').catch(({ code, syscall }) => console.log(code, syscall));
}

const entry = await zlib.ZipEntry.create('a.txt', Buffer.from('a'.repeat(100)));
await pipeline(zlib.createZipArchive([entry]), fs.createWriteStream('a.zip'));
const archive = await zlib.ZipFile.open('a.zip');
console.log([...archive.keys()], (await (await archive.get('a.txt')).content()).length);
await archive.close();
console.log([...new zlib.ZipBuffer(fs.readFileSync('a.zip')).keys()]);
