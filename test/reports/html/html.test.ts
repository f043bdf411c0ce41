import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { colour, escape, html, trusted } from '../../../reports/html/html.ts';

describe('html', () => {
  it('escapes interpolated values', () => {
    expect(html`<p title="${'"><b>'}">${"<i>'&"}</p>`.markup).toBe(
      '<p title="&quot;&gt;&lt;b&gt;">&lt;i&gt;&#39;&amp;</p>',
    );
  });

  it('inserts nested templates as markup, and concatenates arrays', () => {
    const items = ['a', '<b>'].map((item) => html`<i>${item}</i>`);
    expect(html`<b>${items}</b>`.markup).toBe('<b><i>a</i><i>&lt;b&gt;</i></b>');
    expect(html`${trusted('<hr>')}`.markup).toBe('<hr>');
  });

  it('omits absent values, but not zero', () => {
    expect(html`[${null}${undefined}${false}${0}${''}]`.markup).toBe('[0]');
  });

  it('escapes an object that only looks like markup, as a file may contain one instead of a string', () => {
    const parsed = JSON.parse('{"value":{"markup":"<script>"}}') as { value: string };
    expect(html`${parsed.value}`.markup).toBe('{&quot;markup&quot;:&quot;&lt;script&gt;&quot;}');
  });

  it('leaves no character that could end an element or an attribute, whatever the text', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary' }), (text) => {
        return !/[<>"']|&(?!(amp|lt|gt|quot|#39);)/.test(escape(text));
      }),
      { seed: 1 },
    );
  });

  it('escapes control characters and bidirectional overrides', () => {
    expect(escape('a\u0000b\u001b[31mc\u202Ed')).toBe('a\\u0000b\\u001b[31mc\\u202ed');
    expect(escape('tab\tline\n')).toBe('tab\tline\n');
    expect(escape('\u200b\u2028\u061c\ufeff\ud800\uffff')).toBe('\\u200b\\u2028\\u061c\\ufeff\\ud800\\uffff');
    expect(escape('né ☎️ 👍 日本 שלום')).toBe('né ☎️ 👍 日本 שלום');
  });
});

describe('colour', () => {
  it('accepts CSS colours', () => {
    for (const text of ['#8067c7', 'tomato', 'rgb(1, 2, 3)', 'hsl(20deg 50% 40% / 0.5)']) {
      expect(colour(text, 'grey')).toBe(text);
    }
  });

  it('rejects anything that could fetch a URL or escape its attribute', () => {
    for (const text of ['url(http://x)', '#fff" onload="x', 'red;background:url(x)', 'var(--x)', '', undefined]) {
      expect(colour(text, 'grey')).toBe('grey');
    }
  });
});
