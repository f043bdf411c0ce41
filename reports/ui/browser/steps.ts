/** Steps through a run in the browser. The current step is kept in the URL. */

import { html } from '../../html/html.ts';
import { moment } from '../../format/values.ts';
import { stepView } from '../steps/step-view.ts';
import type { TraceAbout, TracePart, Turn } from '../steps/trace-part.ts';
import { load } from './data.ts';
import { browser, type PageElement } from './dom.ts';

const { document, location, history } = browser;

const part = (selector: string): PageElement => {
  const found = document.querySelector(selector);
  if (found === null) throw new Error(`${selector} is missing`);
  return found;
};

/** How many parts are cached, so that stepping back and forth across a boundary loads nothing. */
const partsMax = 3;

/** Browsers refuse to change the address of a page more than a hundred times in half a minute. */
const keepMs = 350;

export async function startSteps(root: string, id: string): Promise<void> {
  const about = await load<TraceAbout>(root, `run/${id}/steps`);
  const { steps, perPart, turns } = about;
  if (steps === 0) {
    part('.where').textContent = 'This run has no trace.';
    return;
  }
  const parts = new Map<number, Promise<TracePart>>();
  const partAt = (number: number): Promise<TracePart> => {
    const known = parts.get(number) ?? load<TracePart>(root, `run/${id}/part-${String(number)}`);
    parts.delete(number);
    parts.set(number, known);
    for (const old of [...parts.keys()].slice(0, -partsMax)) parts.delete(old);
    known.catch(() => parts.delete(number));
    return known;
  };
  let at = 0;

  let isKeeping = false;
  const keepPlace = (): void => {
    if (isKeeping) return;
    isKeeping = true;
    setTimeout(() => {
      isKeeping = false;
      history.replaceState(null, '', `#at=${String(at)}`);
    }, keepMs);
  };
  const show = async (to: number): Promise<void> => {
    at = Math.min(steps, Math.max(1, Math.trunc(to) || 1));
    const requested = at;
    const number = Math.floor((at - 1) / perPart);
    const { where, what, nodes, messages, held } = await partAt(number).then((trace) =>
      stepView(about, trace, (requested - 1) % perPart, requested),
    );
    // The user has moved on to another step in the meantime.
    if (requested !== at) return;
    keepPlace();
    part('.controls input').value = String(at);
    part('.where').textContent = where;
    part('.what').innerHTML = what.markup;
    part('.nodes-now').innerHTML = nodes.markup;
    part('.messages-now').innerHTML = messages?.markup ?? '';
    part('.held-now').hidden = held === null;
    part('.held-now div').innerHTML = held?.markup ?? '';
    const box = document.querySelector('.messages-now .box');
    if (box !== null) box.scrollTop = box.scrollHeight;
  };

  const ways: Readonly<Record<string, () => number>> = {
    back: () => at - 1,
    next: () => at + 1,
    'turn-back': () => turns.findLast((turn) => turn.at < at)?.at ?? 1,
    'turn-next': () => turns.find((turn) => turn.at > at)?.at ?? steps,
  };
  const goTo = (to: number): void => {
    show(to).catch((thrown: unknown) => {
      part('.where').textContent = `Step ${String(to)} can’t be read: ${messageOf(thrown)}. Is clew ui still running?`;
    });
  };
  const go = (way: string | undefined): void => {
    const to = ways[way ?? ''];
    if (to !== undefined) goTo(to());
  };
  const slider = part('.controls input');
  slider.max = String(steps);
  slider.addEventListener('input', () => goTo(Number(slider.value)));
  part('.controls').addEventListener('click', ({ target }) => go(target.dataset['go']));
  document.addEventListener('keydown', ({ key, target, altKey, ctrlKey, metaKey }) => {
    // With Alt, the browser goes back to the page before.
    if (altKey || ctrlKey || metaKey || target.matches('input')) return;
    go(key === 'ArrowLeft' ? 'back' : key === 'ArrowRight' ? 'next' : undefined);
  });
  browser.addEventListener('hashchange', () => goTo(placeIn(location.hash) ?? at));
  part('.turns').innerHTML = turnsList(turns).markup;
  await show(placeIn(location.hash) ?? turns.find(({ isWrong }) => isWrong)?.at ?? 1);
}

const messageOf = (thrown: unknown): string => (thrown instanceof Error ? thrown.message : String(thrown));

/** `#at=12` */
function placeIn(hash: string): number | null {
  const [, digits] = /^#at=(\d+)$/.exec(hash) ?? [];
  return digits === undefined ? null : Number(digits);
}

const turnsList = (turns: readonly Turn[]) =>
  html`${turns.map(
    ({ at, ns, text, isWrong }) =>
      html`<li class="${isWrong && 'wrong'}"><a href="#at=${String(at)}">${moment(ns)}</a> ${text}</li>`,
  )}`;
