/** A random run of servers with several violations: wrong reads of some keys, and sometimes crashes. */

import { checkLinearizable } from '../../checkers/linearizability/linearizable.ts';
import { register } from '../../checkers/models/register.ts';
import type { Verdict } from '../../checkers/verdict.ts';
import { random, type Random } from '../../src/core/random.ts';
import type { RunData } from '../../src/store/read.ts';
import type { TraceRecord } from '../../src/store/run.ts';
import { cutBetween, record, restart, serverRun, type RunParts, type TestCall, type TestFault } from './server-run.ts';

const keys = ['k1', 'k2', 'k3'];
const callCount = 60;
const callGapMs = 100;
/** Each of these periods has one fault. */
const periodMs = 1500;
const periodStartsMs = [0, 1500, 3000, 4500];

/** The calls don't overlap. Each key is written first, and at least two keys have a read that finds nothing. */
function callsOf(draw: Random, nodes: readonly string[]): readonly TestCall[] {
  const latest = new Map<string, number>();
  const wrongKeys = [...draw.shuffle(keys).slice(0, 2), draw.pick(keys), draw.pick(keys)];
  const ordinals = Array.from({ length: callCount }, (_, i) => i);
  const wrongOrdinals = draw.shuffle(ordinals.slice(keys.length));
  return ordinals.map((i): TestCall => {
    const [ms, node] = [callGapMs * (i + 1), draw.pick(nodes)];
    const wrongKey = wrongKeys[wrongOrdinals.indexOf(i)];
    if (wrongKey !== undefined) return [ms, node, 'read', null, { key: wrongKey }];
    const key = keys[i] ?? draw.pick(keys);
    const kind = latest.has(key) ? draw.pick(['read', 'read', 'write', 'write', 'fail', 'info'] as const) : 'write';
    if (kind === 'read') return [ms, node, 'read', latest.get(key) ?? null, { key }];
    if (kind !== 'write') return [ms, node, 'write', i, { key, type: kind, error: 'no quorum' }];
    latest.set(key, i);
    return [ms, node, 'write', i, { key }];
  });
}

function faultsOf(draw: Random, nodes: readonly string[]) {
  const faults: TestFault[] = [];
  const trace: TraceRecord[] = [];
  for (const startMs of periodStartsMs) {
    const fromMs = startMs + 100 + draw.int(400);
    const toMs = fromMs + 50 + draw.int(700);
    const kind = draw.pick(['kill', 'power', 'pause', 'partition']);
    const targets = draw.shuffle(nodes).slice(0, kind === 'partition' ? 1 : 1 + draw.int(nodes.length));
    const others = nodes.filter((node) => !targets.includes(node));
    faults.push([kind, fromMs, toMs, kind === 'partition' ? cutBetween(targets, others) : { nodes: targets }]);
    if (kind === 'kill' || kind === 'power') trace.push(...targets.flatMap((node) => restart(node, fromMs + 1, toMs)));
  }
  return { faults, trace };
}

/** Each period has a term, whose leader is known before its fault. */
function pollsOf(draw: Random, nodes: readonly string[]): NonNullable<RunParts['polls']> {
  return periodStartsMs.flatMap((ms, term) => {
    const leader = draw.pick(nodes);
    return nodes.map((node) => [node, node === leader ? 'leader' : 'follower', ms + 1, ms + 90, term + 1] as const);
  });
}

/** Only the later crash is in the verdict, as if the earlier one were accepted. */
function crashesOf(draw: Random, nodes: readonly string[]) {
  const [accepted, failing] = [1, 3].map((period) => ({ node: draw.pick(nodes), atMs: period * periodMs - 100 }));
  const crashes = [accepted, failing].filter((one) => one !== undefined);
  const message = 'it exited with code 1';
  const verdict = { valid: false, reason: `${failing?.node} crashed: ${message}`, crashes: [{ ...failing, message }] };
  const trace = crashes.flatMap(({ node, atMs }) => [record(atMs, node, 'crash'), record(atMs + 50, node, 'start')]);
  return { verdict: verdict as Verdict, trace };
}

export function randomRun(seed: number): RunData {
  const draw = random(seed, 'report');
  const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'].slice(0, 3 + draw.int(3));
  const parts = { nodes, calls: callsOf(draw, nodes), polls: pollsOf(draw, nodes), ...faultsOf(draw, nodes) };
  const run = serverRun(parts);
  if (draw.int(2) === 0) return run;
  const { verdict, trace } = crashesOf(draw, nodes);
  const verdicts = Object.entries({ crashes: verdict, linearizable: checkLinearizable(run.history, register) });
  const checkers = Object.fromEntries(draw.shuffle(verdicts));
  return serverRun({ ...parts, trace: [...parts.trace, ...trace], checkers });
}
