/** Shared by all nodes here: reads messages from the standard input, prints messages, and waits for answers. */

import { createInterface } from 'node:readline';

export type Body = Readonly<Record<string, unknown>> & { readonly type: string };
interface Message {
  readonly src: string;
  readonly dest: string;
  readonly body: Body;
}
/** Returns what the answer has besides its type. */
type Handler = (body: never, src: string) => unknown;

export const me = { id: '', others: [] as readonly string[] };

let sent = 0;
const waiting = new Map<unknown, (body: Body) => void>();

export function send(dest: string, body: Body): void {
  process.stdout.write(`${JSON.stringify({ src: me.id, dest, body })}\n`);
}

/** Asks until somebody answers. */
export function ask(dest: string, body: Body): Promise<Body> {
  return new Promise((resolve) => {
    const id = ++sent;
    const again = (): void => send(dest, { ...body, msg_id: id });
    const timer = setInterval(again, 500);
    waiting.set(id, (answer) => {
      clearInterval(timer);
      waiting.delete(id);
      resolve(answer);
    });
    again();
  });
}

/** Calls the handler for the type of each request. A handler that throws `{ code, text }` answers with that error of Maelstrom. */
export function serve(handlers: Readonly<Record<string, Handler>>): void {
  const hear = async ({ src, body }: Message): Promise<void> => {
    const { type, msg_id: id, in_reply_to: asked } = body;
    if (asked !== undefined) {
      waiting.get(asked)?.(body);
      return;
    }
    if (type === 'init') {
      me.id = body['node_id'] as string;
      me.others = (body['node_ids'] as readonly string[]).filter((other) => other !== me.id);
    }
    try {
      const answer = (await handlers[type]?.(body as never, src)) as object | undefined;
      if (id !== undefined) send(src, { type: `${type}_ok`, ...answer, in_reply_to: id });
    } catch (thrown) {
      send(src, { type: 'error', ...(thrown as object), in_reply_to: id });
    }
  };
  createInterface({ input: process.stdin }).on('line', (line) => void hear(JSON.parse(line) as Message));
}

/** `npx clew maelstrom test … -- careless` turns on a mistake that is easy to make. */
export const isCareless = process.argv.includes('careless');
