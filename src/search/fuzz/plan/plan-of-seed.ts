/** Turns a seed into a plan: the setup, then the profile that the policy gives it, then the start of its programs. */

import { UsageError } from '../../../core/errors.ts';
import { key, pickByName } from '../../../core/random.ts';
import { hasLayer, type SystemClass } from '../../../runner/plan/policy.ts';
import type { RunPlan } from '../../../store/plan.ts';
import { forBadDisk, withChanges, type ProfileName } from './campaign-policy.ts';
import { namesBadDisk } from './draw-bad-disk.ts';
import { withStartFault } from './draw-scenarios.ts';
import { withCheapEngine } from './cheap-engine.ts';
import { drawSetup, type Setup, type SwarmOptions } from './draw-setup.ts';
import { profiles } from './profiles.ts';
import { swarm } from './swarm.ts';
import { campaignRules, withRules } from '../../../runner/plan/rules.ts';

export function planOfSeed(options: SwarmOptions, seed: number): RunPlan {
  const setup = drawSetup(options, seed);
  const { name, isOpening } = profileOf(setup);
  const drawn = profiles[name].draw(setup, isOpening);
  const { simulator } = drawn;
  const plan =
    options.isNativeGo === true
      ? { ...drawn, simulator: { ...simulator, os: { ...simulator.os, nativeGo: true } } }
      : drawn;
  // The profile may have added scenarios or a bad disk, on which the rules depend.
  return withRules(withStart(withCheapEngine(plan, setup), setup, isOpening), campaignRules(plan));
}

export function profileOf(setup: Setup): { readonly name: ProfileName; readonly isOpening: boolean } {
  const policy = namesBadDisk(setup) ? withChanges(setup.policy, forBadDisk) : setup.policy;
  const systemClass = classOf(setup);
  const names = (Object.keys(profiles) as ProfileName[]).filter(
    (name) => !policy.off.includes(name) && profiles[name].appliesTo(setup),
  );
  const opening = policy.opening[systemClass]?.filter((name) => names.includes(name))[setup.place];
  if (opening !== undefined) return { name: opening, isOpening: true };
  const rows = names.map((name) => {
    const { share, nativeClusterShare = share } = policy.profiles[name];
    const weight = systemClass === 'nativeCluster' ? nativeClusterShare : share;
    return { name, weight: hasLayer(policy, 'shares') ? weight : Math.sign(weight) };
  });
  const name = pickByName(rows, key(setup.seed, 'profile'))?.name;
  if (name === undefined) throw new UsageError(`no run profile applies to ${setup.system.name}`);
  return { name, isOpening: false };
}

function classOf(setup: Setup): SystemClass {
  const { supports, system } = setup;
  if (!supports.runPrograms) return 'protocol';
  if (!supports.observeService) return 'testCommands';
  // A service with a model and no status also needs its runs for races between calls.
  const isReplicated = supports.failOver && (supports.readStatus || system.promises === undefined);
  return isReplicated && profiles.sites.appliesTo(setup) ? 'nativeCluster' : 'service';
}

function withStart(plan: RunPlan, setup: Setup, isOpening: boolean): RunPlan {
  const { options, policy, seed, place } = setup;
  const { groupSize, ownEvery } = swarm.starts;
  if ((isOpening ? place + 1 : seed) % ownEvery === 0)
    return hasLayer(policy, 'startFaults') ? withStartFault(plan, setup, isOpening) : plan;
  const isNative = options.hasLinuxPrograms === true || plan.simulator.os?.nativeGo === true;
  return isNative ? { ...plan, startSeed: Math.ceil(seed / groupSize) } : plan;
}
