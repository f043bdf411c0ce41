import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { crc32, deflateRawSync, gzipSync } from 'node:zlib';
import { pack } from 'tar-stream';
import { expect, it } from 'vitest';
import { OverBudget, readWithin } from '../../src/cli/check/read-within.ts';
import { UsageError } from '../../src/core/errors.ts';
import { readColumns } from '../../src/history/read-columns.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const folder = temporaryFolder('zip');

const writes = (count: number): string =>
  '{:type :invoke, :process 0, :f :write, :value 1}\n{:type :ok, :process 0, :f :write, :value 1}\n'.repeat(count);

const u16 = (...values: readonly number[]) => Buffer.from(Uint16Array.from(values).buffer);
const u32 = (...values: readonly number[]) => Buffer.from(Uint32Array.from(values).buffer);
const u64 = (...values: readonly number[]) => Buffer.from(BigUint64Array.from(values, BigInt).buffer);

/** Writes ZIP64. `stated` replaces what the archive says about itself. */
function zipOf(
  files: Readonly<Record<string, string | Buffer>>,
  stated: Partial<Record<'crc' | 'size' | 'flags' | 'entries', number>> = {},
) {
  let [data, directory] = [Buffer.alloc(0), Buffer.alloc(0)];
  for (const [path, content] of Object.entries(files)) {
    const { crc = crc32(content), size = content.length, flags = 0 } = stated;
    const packed = deflateRawSync(content);
    const header = [u16(45, flags, 8, 0, 0), u32(crc, packed.length, -1), u16(path.length, 12)];
    const name = [Buffer.from(path), u16(1, 8), u64(size)];
    directory = Buffer.concat([
      directory,
      u32(0x02014b50),
      u16(45),
      ...header,
      u16(0, 0, 0),
      u32(0, data.length),
      ...name,
    ]);
    data = Buffer.concat([data, u32(0x04034b50), ...header, ...name, packed]);
  }
  const { entries = Object.keys(files).length } = stated;
  const end = [u32(0x06064b50), u64(44), u16(45, 45), u32(0, 0), u64(entries, entries, directory.length, data.length)];
  const locator = [u32(0x07064b50, 0), u64(data.length + directory.length), u32(1)];
  return Buffer.concat([data, directory, ...end, ...locator, u32(0x06054b50, 0, -1, -1, -1), u16(0)]);
}

function fileOf(bytes: Buffer, name = 'store.zip'): string {
  writeFileSync(join(folder, name), bytes);
  return join(folder, name);
}

const run = { 'run/history.edn': writes(3), 'run/results.edn': '{:valid? true}' };

it.each([
  ['history.txt', { 'run/history.txt': '0 :invoke :write 1', ...run }, 'run/history.edn'],
  ['the history of each key', { ...run, 'run/independent/1/history.edn': writes(1) }, 'run/history.edn'],
  ['a second copy of the run', { 'latest/history.edn': writes(3), ...run }, 'run/history.edn'],
  ['a compressed history', { 'history.edn.gz': gzipSync(writes(3)), 'jepsen.log': '' }, 'history.edn.gz'],
  ['a single file', { 'logs/': '', 'logs/mine.edn': writes(3) }, 'logs/mine.edn'],
])('the whole history is found in an archive with %s', async (_name, files, inside) => {
  const path = fileOf(zipOf(files));
  const { columns, source } = await readColumns(path);
  expect([columns.count, source]).toEqual([3, `${path}/${inside}`]);
});

it.each([
  ['two runs', zipOf({ ...run, 'other/history.edn': writes(2) }), 'found 2, such as "run/history.edn", "other/'],
  ['no history', zipOf({ a: '', b: '' }), 'history.txt, found none'],
  ['a wrong checksum', zipOf(run, { crc: 1 }), 'its checksum is wrong'],
  ['more data than it states', zipOf(run, { size: 10 }), 'too many bytes'],
  ['too large a history', zipOf(run, { size: 2 ** 35 }), 'at most 16 GiB'],
  ['too many files', zipOf(run, { entries: 100_001 }), 'at most 100,000 files'],
  ['a password', zipOf(run, { flags: 1 }), 'encrypted'],
  ['no end', zipOf(run).subarray(0, 100), 'cannot read the zip archive'],
  ['a malformed history', zipOf({ 'history.edn': `${writes(1)}{:type 5}` }), 'store.zip/history.edn:3:'],
])('an archive with %s is refused', async (_name, bytes, message) => {
  const reading = readColumns(fileOf(bytes));
  await expect(reading).rejects.toThrow(UsageError);
  await expect(reading).rejects.toThrow(message);
});

it('the time budget ends the reading of a zipped history', async () => {
  let ms = 0;
  const meters = { now: () => ms++, memory: () => 0 };
  const path = fileOf(zipOf({ 'history.edn': writes(20_000) }));
  const reading = readWithin(path, {}, { timeBudgetMs: 3, memoryBudgetBytes: 1e9 }, undefined, meters);
  await expect(reading).rejects.toThrow(OverBudget);
});

it('other files that hold a history say how to get it', async () => {
  const tar = pack();
  tar.entry({ name: 'run/history.edn' }, writes(1));
  tar.finalize();
  await expect(readColumns(fileOf(gzipSync(await buffer(tar)), 'store.tar.gz'))).rejects.toThrow('tar -xf');
  await expect(readColumns(fileOf(u32(0xc0, 1), 'test.fressian'))).rejects.toThrow('its history is in history.edn');
  await expect(readColumns([zipOf(run)])).rejects.toThrow('is a zip archive');
});
