/**
 * Filters the list of an exported site. There is no server, so this reads the query string and renders the same view in
 * the browser.
 */

import type { Nights } from '../../../src/store/nights.ts';
import type { TestAllRecord } from '../../../src/store/test-all.ts';
import type { Entry } from '../entry.ts';
import { filterFrom } from '../filter.ts';
import { listPage } from '../list.ts';
import { exported } from '../site.ts';
import { load } from './data.ts';
import { browser } from './dom.ts';

export async function startList(): Promise<void> {
  const { document, location } = browser;
  if (location.search === '') return;
  const entries = await load<readonly Entry[]>('', 'runs');
  const nights = document.querySelector('.tracked') === null ? [] : await load<readonly Nights[]>('', 'nights');
  const grids = document.querySelector('.grid') === null ? [] : await load<readonly TestAllRecord[]>('', 'grids');
  const query = new URLSearchParams(location.search);
  const filter = filterFrom((name) => query.get(name));
  const { header, body } = listPage({
    entries,
    nights,
    grids,
    filter,
    page: pageFrom(query.get('page')),
    site: exported(0),
  });
  const [top, main] = [document.querySelector('header'), document.querySelector('main')];
  if (top !== null) top.outerHTML = header.markup;
  if (main !== null) main.innerHTML = body.markup;
  // The element that the browser had scrolled to was replaced.
  if (location.hash === '#runs') document.querySelector('#runs')?.scrollIntoView();
}

const pageFrom = (text: string | null): number => Math.max(1, Math.trunc(Number(text)) || 1);
