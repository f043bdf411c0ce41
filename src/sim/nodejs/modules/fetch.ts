/**
 * `fetch` and its classes for simulated programs. They come from the undici that Clew pins, not from the one inside Node.js: versions
 * differ in when they write and which timers they set, so a seed would give another run on another Node.js.
 */

import type { Dispatcher } from 'undici';
import { caller } from '../../os/process.ts';
import { forProgram, undiciFile, type Dispatching } from './dispatcher.ts';

const web = {
  ...(undiciFile('web/fetch/index') as { readonly fetch: (request: unknown, init: unknown) => Promise<Response> }),
  ...(undiciFile('web/fetch/headers') as { readonly Headers: typeof Headers }),
  ...(undiciFile('web/fetch/formdata') as { readonly FormData: typeof FormData }),
  ...(undiciFile('web/fetch/response') as { readonly Response: typeof Response }),
  ...(undiciFile('web/fetch/request') as {
    readonly Request: typeof Request;
    readonly getRequestDispatcher: (request: Request) => Dispatcher | undefined;
  }),
};

export const fetchClasses = {
  FormData: web.FormData,
  Headers: web.Headers,
  Request: web.Request,
  Response: web.Response,
};

interface Init {
  readonly dispatcher?: Dispatcher;
  readonly body?: unknown;
}

const { getGlobalDispatcher } = undiciFile('global') as { readonly getGlobalDispatcher: () => Dispatching };

/** The global dispatcher. It gets a string body as a string, not as a stream, and so writes it in the same call. */
function defaultDispatcher({ body }: Init): Dispatching {
  const global = getGlobalDispatcher();
  if (typeof body !== 'string') return global;
  // A redirect may have dropped the body.
  return { dispatch: (request, handler) => global.dispatch({ ...request, body: request.body ? body : null }, handler) };
}

/** Adds the dispatcher that is to send the request to the options. */
function withDispatcher(input: unknown, init: Init): Init {
  const { world } = caller();
  const isRequest = input instanceof web.Request;
  const chosen = init.dispatcher ?? (isRequest ? web.getRequestDispatcher(input) : undefined);
  // Any option would reset the referrer of a `Request`.
  if (isRequest && chosen === undefined) return init;
  const target = chosen === undefined ? defaultDispatcher(init) : forProgram(chosen);
  const dispatch = target.dispatch.bind(target);
  // undici dispatches a few microtasks later, when the calling line is off the stack. Reports need that line.
  const dispatcher = { isMockActive: target.isMockActive, dispatch: world.tracer?.carry(dispatch) ?? dispatch };
  // The options may have getters: a `Request` is often passed as such.
  return new Proxy({}, { get: (_, name): unknown => (name === 'dispatcher' ? dispatcher : Reflect.get(init, name)) });
}

/** The global `fetch` of simulated programs. */
export async function fetch(input: unknown, init?: unknown): Promise<Response> {
  try {
    const options = init ?? {};
    return await web.fetch(input, typeof options === 'object' ? withDispatcher(input, options) : options);
  } catch (thrown) {
    // As in Node.js, the stack shows the caller and not the socket's event.
    if (typeof thrown === 'object' && thrown !== null) Error.captureStackTrace(thrown);
    throw thrown;
  }
}
