/** Registers on a majority, as in ABD, with three bugs that break linearizability. The setting `bugs` lists those that are on. */

import type { Env, Json, Protocol, Request, RequestId, Settings, System } from 'clew/system';

type Copy = { readonly version: number; readonly value: Json };
/** To store `absent` is a query. */
type Message = { kind: 'store' | 'stored'; round: number; key: string; copy: Copy };
type Call = { id: RequestId; request: Request; copy: Copy; isQuery: boolean; responders: Set<string> };

const absent: Copy = { version: 0, value: null };
const newer = (a: Copy, b: Copy): Copy => (b.version > a.version ? b : a);

function registers(env: Env<Message>, settings: Settings = {}): Protocol<Message> {
  const bugs = JSON.stringify(settings['bugs'] ?? '');
  const has = (bug: string): boolean => bugs.includes(bug);
  const copies = new Map<string, Copy>();
  const calls = new Map<number, Call>();
  const afterSync: (() => void)[] = [];
  let writes = 0;

  function begin(id: RequestId, request: Request, copy: Copy, isQuery: boolean): void {
    const round = env.random();
    calls.set(round, { id, request, copy, isQuery, responders: new Set() });
    env.setTimer(String(round), 500);
    for (const node of [env.self, ...env.peers]) env.send(node, { kind: 'store', round, key: request.key ?? '', copy });
  }

  function onStore(from: string, { round, key, copy: sent }: Message): void {
    const copy = newer(copies.get(key) ?? absent, sent);
    const isNew = copy.version > (copies.get(key) ?? absent).version;
    copies.set(key, copy);
    if (isNew) env.disk.put(key, copy);
    const respond = (): void => env.send(from, { kind: 'stored', round, key, copy });
    if (has('rare-syncs') && (!isNew || ++writes % 8 !== 0)) respond();
    else {
      afterSync.push(respond);
      env.disk.sync();
    }
  }

  function onStored(from: string, message: Message): void {
    const call = calls.get(message.round);
    if (call === undefined) return;
    if (call.isQuery) call.copy = newer(call.copy, message.copy);
    if (call.responders.add(from).size < 2) return;
    calls.delete(message.round);
    env.cancelTimer(String(message.round));
    const { id, request, copy, isQuery } = call;
    const version = (has('wall-clock') ? env.wallNow() : copy.version + 1) + env.random() / 100;
    if (isQuery) begin(id, request, request.f === 'read' ? copy : { version, value: request.value ?? null }, false);
    else env.reply(id, { type: 'ok', value: copy.value });
  }

  return {
    start({ values }) {
      for (const [key, copy] of values) copies.set(key, copy as Copy);
    },
    onRequest(id, request) {
      if (request.f === 'read' || request.f === 'write') begin(id, request, absent, true);
      else env.reply(id, { type: 'fail', error: `unknown operation ${request.f}` });
    },
    onMessage: (from, message) => (message.kind === 'store' ? onStore : onStored)(from, message),
    onTimer(round) {
      const call = calls.get(Number(round));
      if (call === undefined) return;
      calls.delete(Number(round));
      const { f, key = '' } = call.request;
      if (f === 'read' && has('local-reads')) env.reply(call.id, { type: 'ok', value: copies.get(key)?.value ?? null });
      else env.reply(call.id, { type: f === 'read' ? 'fail' : 'info', error: 'no majority' });
    },
    onSynced: () => afterSync.shift()?.(),
  };
}

/** Majorities can't compare and set, and only the workload of a module may have an operation that always fails. */
export { register as workload } from '../../../../src/workloads/register.ts';

export const system: System<Message> = {
  name: 'three-bugs',
  description: 'registers on a majority',
  workloads: ['register'],
  sizes: [3],
  survives: ['partition', 'kill', 'pause', 'clock'],
  create: registers,
  mutants: [],
};
