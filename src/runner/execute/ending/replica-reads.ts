/** Reads each written key at each server, to see whether a replica still lags. */

import { comparable, typesByUpdate, valueTypeIn } from '../../../../checkers/eventual/values.ts';
import { keysOf } from '../../../workloads/reads.ts';
import type { Run } from '../run.ts';
import { callAt, choosesCalls, readOf, serversOf, type ClientLoad } from '../clients/requests.ts';
import { operationOf } from '../../watch/service/table.ts';

/** More reads would take longer than the wait that they replace. */
const readsMax = 3000;

/** Returns a function that resolves to whether all servers return the same data. It skips the keys on which they have agreed. */
export function replicaReads(run: Run, load: ClientLoad): () => Promise<boolean> {
  const { history, watchers, requirements, underTest, cluster } = run;
  const { table, standbys, faultFree } = watchers.service;
  const healedAtMs = (): number => faultFree()?.sinceMs ?? Infinity;
  const servers = serversOf(run);
  const type = typesByUpdate.get(underTest.workload.updates?.[0] ?? '');
  const agreed = new Set<string>();
  let seen = history.length;
  const agreeOn = async (key: string): Promise<boolean> => {
    const read = readOf(run, key);
    if (read === null) return false;
    // A standby that refuses all reads shows no lag. The final reads leave it out, too.
    const serving = requirements.isConvergence ? null : standbys.nodesServing(operationOf(read), healedAtMs());
    // A read that names its node shows that node's own copy.
    const results = await Promise.all(
      (serving ?? servers).map((node) =>
        callAt(run, load, { node, call: requirements.isConvergence && read.f === 'read' ? { ...read, node } : read }),
      ),
    );
    const values = results.map((one) => (one?.type === 'ok' ? comparable(one.value, valueTypeIn(key) ?? type) : null));
    return values.every((value) => value !== null && value === values[0]);
  };
  return async () => {
    const { size } = table.writtenMs;
    if (!choosesCalls(run) || servers.length === 0 || size === 0 || size * servers.length > readsMax) return false;
    // An update in flight would make the nodes differ.
    while (table.pending.size > 0 && !load.hasEnded()) await cluster.clock.sleep(5);
    for (const event of history.slice(seen))
      if (table.isUpdate(event)) for (const key of keysOf(event)) agreed.delete(key);
    seen = history.length;
    // The latest keys are the most likely to differ.
    for (const key of [...table.writtenMs.keys()].filter((one) => !agreed.has(one)).reverse()) {
      if (!(await agreeOn(key))) return false;
      agreed.add(key);
    }
    return true;
  };
}
