// Steps that several scenarios share.

/** The names of the nodes, the leader's first. */
export async function byRole(t) {
  const leader = await t.leader();
  return [leader, ...t.followers()].map(({ id }) => id);
}

/** Writes until a write is acknowledged. */
export async function write(t, node, key, value) {
  for (let attempt = 0; attempt < 40; attempt++) {
    if ((await t.client(`writer at ${node}`).at(node).write(key, value).outcome()).kind === 'acknowledged') return;
    await t.runFor('500ms');
  }
  throw new Error(`${node} accepts no write`);
}

/** Runs an entry of the definition's `faultCommands`, which may fail. */
export const command = (t, node, name) => void t.faults.beginAction(node, name).started.catch(() => {});

/** Queues the messages on these edges, and on no others, and lets time pass. */
export async function delay(t, duration, ...edges) {
  await t.faults.clog(edges);
  await t.runFor(duration);
}

export const holdAt = (node, pattern, stops) => ({
  site: null,
  stops,
  matches: (reached, { name }) => reached === node && pattern.test(name),
});

/** Starts a node that is down, kills it before the first system call that matches, and starts it again. */
export async function killInRecovery(t, node, pattern) {
  const hold = holdAt(node, pattern, 'node');
  await t.faults.holdSites([hold]);
  await t.faults.start(node);
  await t.until(() => t.faults.sites.heldBy(hold) !== null, '30s');
  t.crash(node);
  await t.faults.holdSites([]);
  await t.faults.start(node);
  await t.runFor('10s');
}
