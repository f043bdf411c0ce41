/**
 * Loads the data files that `dataFile` packs (src/store/page-data.ts). They are scripts, because pages opened from
 * disk can load nothing else.
 */

import { browser } from './dom.ts';

/** `name` is the file's path without `.js`, relative to the site's root folder; `root` is the path to that folder. */
export async function load<Data>(root: string, name: string): Promise<Data> {
  const { document } = browser;
  const script = document.createElement('script');
  await new Promise<void>((done, fail) => {
    script.addEventListener('load', () => done());
    script.addEventListener('error', () => fail(new Error(`${name}.js can’t be loaded`)));
    script.src = `${root}${name}.js`;
    document.head.append(script);
  });
  script.remove();
  const packed = browser.clewData?.[name] ?? '';
  delete browser.clewData?.[name];
  const bytes = Uint8Array.from(atob(packed), (character) => character.charCodeAt(0));
  const text = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'));
  return (await new Response(text).json()) as Data;
}
