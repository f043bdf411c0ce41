/** Writes a store into one tar file for a CI job to upload. A secret is masked, or else its file is left out. */

import { randomUUID } from 'node:crypto';
import { createReadStream, createWriteStream, existsSync } from 'node:fs';
import { readFile, rename, rm, stat } from 'node:fs/promises';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { pack, type Header } from 'tar-stream';
import type { Chunks } from '../../cluster/images/store.ts';
import { decompressed, readTar } from '../../cluster/images/streams.ts';
import { messageOf } from '../../core/errors.ts';
import { requireReplaceable, type OutputKind } from '../../core/output-file.ts';
import { runFile, storeError } from '../../store/layout.ts';
import { runFiles } from '../../store/run.ts';
import { dataIn, isDataFile } from '../../store/page-data.ts';
import { contentOf, readPack } from './format.ts';
import { isPack } from './name.ts';
import { collectFromFile, filesBelow, projectMasker } from '../secrets/project-secrets.ts';
import type { SecretMasker } from '../secrets/secret-masker.ts';
import { secretFinder } from '../secrets/secrets.ts';

export interface ArchiveOptions {
  readonly store: string;
  readonly output: string;
  /** A nights file, which becomes `nights.json` in the archived store. */
  readonly nights?: string | undefined;
  /** The definition whose commands, variables and files may have secrets. */
  readonly system?: string | undefined;
  readonly signal: AbortSignal;
}

interface Member {
  /** In the archive. */
  readonly name: string;
  readonly path: string;
  /** Clew has written it as text. It is never left out, since a merge without it would miss failures. */
  readonly isResult: boolean;
}

const archiveFile: OutputKind = {
  name: 'an archive',
  // An archive has no mark. But `tar` adds folders or owners, and a package has no results.
  async isOwn(path) {
    const headers: Header[] = [];
    await readTar(await contentAt(path), (header) => Promise.resolve(void headers.push(header)));
    const isPlain = headers.every(({ type, uname }) => type === 'file' && uname === '');
    const isResult = ({ name }: Header): boolean => /\/(?:tests?|campaign|schedule|nights|matrix)\.json$/.test(name);
    return isPlain && (headers.length === 0 || headers.some(isResult));
  },
};

/** `output` appears only when it is complete. The store stays as it is. */
export async function writeArchive(options: ArchiveOptions) {
  const { output, system, signal } = options;
  await requireReplaceable(output, archiveFile);
  const masker = await projectMasker({ system, directories: [options.store] });
  const members = membersOf(options);
  const problems = new Map<Member, string>();
  const scan = async (member: Member, action: () => Promise<string | null>): Promise<void> => {
    const problem = await action().catch((thrown: unknown) => {
      if (member.isResult) throw storeError('read', member.path, thrown);
      return `it can't be scanned: ${messageOf(thrown)}`;
    });
    signal.throwIfAborted();
    if (problem !== null) problems.set(member, problem);
  };
  // The installed packages in a pack have sample tokens.
  for (const member of members.filter(({ path }) => !isPack(path)))
    await scan(member, async () => collectFromFile(member.path, await contentAt(member.path), masker).then(() => null));
  for (const member of members.filter(({ isResult }) => !isResult))
    await scan(member, () => whyLeftOut(member, masker));

  const kept = members.filter((member) => !problems.has(member));
  const masked: string[] = [];
  const archive = pack();
  const fill = async (): Promise<void> => {
    for (const member of kept) {
      const name = masker.mask(member.name);
      const { size, mtime, mode } = await stat(member.path);
      if (await masker.occursInStream(createReadStream(member.path))) masked.push(name);
      await pipeline(
        masker.maskStream(createReadStream(member.path)),
        archive.entry({ name, size, mtime, mode: mode & 0o644 }),
      );
    }
    archive.finalize();
  };
  const draft = join(dirname(output), `.${randomUUID()}.tmp`);
  try {
    const written = pipeline(archive, createGzip(), createWriteStream(draft), { signal });
    fill().catch((thrown: unknown) => archive.destroy(thrown as Error));
    await written;
    await rename(draft, output);
  } catch (thrown) {
    await rm(draft, { force: true });
    signal.throwIfAborted();
    throw storeError('write', output, thrown);
  }
  const leftOut = Array.from(problems, ([{ name }, why]) => ({ name: masker.mask(name), why: masker.mask(why) }));
  return { files: kept.length, masked, leftOut, unmasked: [...masker.unmasked] };
}

function membersOf({ store, output, nights }: ArchiveOptions): readonly Member[] {
  const top = resolve(store);
  const nameOf = (path: string): string => relative(dirname(top), path).replaceAll(sep, '/');
  const isOfNode = (path: string): boolean =>
    path !== top &&
    ((['data', 'logs'].includes(basename(path)) && existsSync(runFile(join(path, '../..'), 'test'))) ||
      isOfNode(dirname(path)));
  const members = (existsSync(top) ? filesBelow(top) : [])
    // A checksum of a masked secret would confirm a guess.
    .filter((path) => path !== resolve(output) && basename(path) !== runFiles.secretPlaces)
    .map((path) => ({
      name: nameOf(path),
      path,
      isResult: /\.(?:jsonl?|html|xml|log|txt)$/.test(path) && !isOfNode(path),
    }));
  if (nights === undefined || !existsSync(nights)) return members;
  const name = nameOf(join(top, 'nights.json'));
  return [{ name, path: nights, isResult: true }, ...members.filter((member) => member.name !== name)];
}

const contentAt = (path: string): Promise<Chunks> => decompressed(createReadStream(path));

/** The first bytes of zip, xz, bzip2, lz4, 7z and Snappy's streams. */
const unreadableFormats = /^(?:504b0304|fd377a585a|425a683|04224d18|377abcaf|ff060000734e)/;
/** Of gzip and zstd. */
const readableFormats = /^(?:1f8b|28b52ffd)/;
const unmaskable = "it has a secret, which can't be masked in a binary file";

async function whyLeftOut({ name, path }: Member, masker: SecretMasker): Promise<string | null> {
  if (isPack(path)) return whyPackIsLeftOut(path, masker);
  const head = await buffer(createReadStream(path, { end: 8191 }));
  const magic = head.toString('hex', 0, 8);
  if (unreadableFormats.test(magic)) return "it is compressed in a format that Clew can't scan";
  if (isDataFile(head.toString()) && masker.occursIn(JSON.stringify(dataIn(await readFile(path, 'utf8')))))
    return "it has a secret, which can't be masked in the compressed data of a page";
  const isBinary = head.includes(0) || readableFormats.test(magic);
  if (isBinary && (await masker.occursInStream(await contentAt(path)))) return unmaskable;
  // These rules also know secrets that have no value to mask, such as a key store.
  const what = await findSecret(
    secretFinder({ project: '/', entries: {} }),
    `./${name}`,
    masker.maskStream(await contentAt(path)),
  );
  return what && `it seems to have ${what}`;
}

/** Reads the content to its end, so that its file is closed. */
async function findSecret(secretIn: ReturnType<typeof secretFinder>, path: string, content: Chunks) {
  let what = null as string | null;
  await contentOf(content, async (chunks) => void (what = await secretIn(path, chunks)));
  return what;
}

/** With a masked file, a pack would no longer replay. */
async function whyPackIsLeftOut(path: string, masker: SecretMasker): Promise<string | null> {
  let secretIn = secretFinder({ project: '/', entries: {} });
  let why = null as string | null;
  await readPack(path, {
    onIndex: ({ files }) => void (secretIn = secretFinder(files)),
    async onMember(member, content) {
      const what = await secretIn(member.replace(/^files/, ''), content);
      why ??= what && `its file ${basename(member)} seems to have ${what}`;
    },
  });
  return why ?? ((await masker.occursInStream(await contentAt(path))) ? unmaskable : null);
}
