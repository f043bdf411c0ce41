// What a case of a web framework asks of its own server.
const base = `http://127.0.0.1:${process.env.PORT ?? 8080}`;
// These have the time, or a signature with the time.
const changing = new Set(['date', 'last-modified', 'etag', 'set-cookie', 'expires']);

export const json = (value) => ({
  method: 'POST',
  headers: { 'content-type': 'application/json' },
  body: JSON.stringify(value),
});

export async function one(path, init) {
  const answer = await fetch(base + path, init);
  const headers = [...answer.headers].map(([name, value]) => [name, changing.has(name) ? 'there' : value]);
  const body = await answer.text();
  // Pages for errors have stacks, whose frames of Node's own differ.
  if (body.includes('&nbsp;at ')) return { status: answer.status, body: body.split('<br>')[0] };
  return { status: answer.status, headers: Object.fromEntries(headers), body: body.slice(0, 500) };
}

export async function probe(more = {}) {
  const asked = {
    hello: ['/hello/anna?x=1', { headers: { cookie: 'seen=before' } }],
    echo: ['/echo', json({ a: [1, 'ü'] })],
    boom: ['/boom'],
    stream: ['/stream'],
    missing: ['/missing'],
    ...more,
  };
  const all = {};
  for (const [name, [path, init]] of Object.entries(asked)) all[name] = await one(path, init);
  return all;
}
