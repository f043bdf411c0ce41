/** Decides whether the programs have changed since an earlier night, and runs schedules at that night's commit. */

import { existsSync, realpathSync } from 'node:fs';
import { join, relative } from 'node:path';
import { execaNode } from 'execa';
import { shortHash } from '../../../reports/nights/summary.ts';
import { modulePath } from '../../core/package.ts';
import { loadAnySystem } from '../../runner/resolve/extensions.ts';
import { isModulePath } from '../../runner/resolve/module-path.ts';
import type { BaselineRequest, BaselineResult, Baselines } from '../fuzz/nights/baseline.ts';
import type { RequestedCampaign } from '../../store/campaign.ts';
import { isSameCode, type Night, type Revision } from '../../store/nights.ts';
import type { RunPlan } from '../../store/plan.ts';
import type { BaselineInput, BaselineOutput } from './baseline-process.ts';
import { buildCommit, BuildError, type Checkout } from './checkout.ts';
import { gitList, type GitHistory } from './git.ts';
import { filesOfPrograms, filesReadBy, isProjectFile, namedFiles } from './revision.ts';

interface BaselineOptions {
  readonly requested: RequestedCampaign;
  readonly revision: Revision;
  readonly history: GitHistory;
  readonly build: string | undefined;
  readonly matchesByName: boolean;
  readonly say: (line: string) => void;
  readonly signal: AbortSignal;
}

/** Failures that were last seen in different nights have different baselines. */
const buildsMax = 3;
/** For a process that hangs. Its budget is CPU time, which a busy machine gives slowly. */
const timeoutMsOf = ({ budgetMs }: BaselineRequest): number => Math.round(600_000 + 10 * Math.max(0, budgetMs));

export class GitBaselines implements Baselines {
  /** A sentence about the first build that has failed. */
  failedBuild: string | null = null;
  readonly #options: BaselineOptions;
  readonly #checkouts = new Map<string, Promise<Checkout>>();
  /** The files that tonight's programs have read. */
  readonly #read = new Set<string>();
  #cpuMs = 0;

  constructor(options: BaselineOptions) {
    this.#options = options;
  }

  cpuMs(): number {
    return this.#cpuMs;
  }

  async hasChangedSince(night: Night, plan: RunPlan): Promise<boolean> {
    const { requested, revision, history, signal } = this.#options;
    const { root, ancestors } = history;
    if (isSameCode(night, revision)) return false;
    if (root === null) return night.programs !== revision.programs;
    if ((await loadAnySystem(requested.system)).system.compose !== undefined) return true;
    for (const path of await filesReadBy(plan, signal)) this.#read.add(path);
    if (night.programs !== revision.programs) return true;
    // The hash misses what programs load by themselves, such as modules of Python and configuration files.
    const hashed = new Set(await filesOfPrograms(requested.system, requested.settings));
    const others = [...this.#read].filter((path) => isProjectFile(root, path) && !hashed.has(path));
    if (others.length === 0) return false;
    const hash = night.commit?.hash ?? '';
    if (night.isDirty || !ancestors.has(hash)) return true;
    const paths = async (...args: readonly string[]) =>
      new Set((await gitList('-C', root, ...args)).map((path) => join(root, path)));
    const [tracked, changed] = [await paths('ls-files', '-z'), await paths('diff', '-z', '--name-only', hash, '--')];
    // An untracked file may be a product of the build.
    return others.some((path) => changed.has(path) || !tracked.has(path));
  }

  choose(nights: readonly Night[], earliest = Infinity): Night {
    const { revision, history, matchesByName } = this.#options;
    if (matchesByName) throw new Error('the night has --match-by-name');
    if (revision.commit === null) throw new Error('without git, there is no earlier commit to try');
    const ancestors = nights.filter(({ commit }) => history.ancestors.has(commit?.hash ?? ''));
    const night = ancestors.findLast(({ isDirty }) => !isDirty);
    if (ancestors.length === 0)
      throw new Error(
        `the commits of its earlier nights are ${history.isShallow ? 'not in this shallow clone' : 'no ancestors of this one'}`,
      );
    if (night === undefined) throw new Error('its earlier nights have tested uncommitted changes');
    if (night.commit?.hash === revision.commit.hash && !revision.isDirty)
      throw new Error(
        `the programs or settings differ from those of night ${night.number}, but the commit is the same`,
      );
    return ancestors.find(({ number, isDirty }) => number >= earliest && !isDirty) ?? night;
  }

  async run(night: Night, request: BaselineRequest): Promise<readonly BaselineResult[]> {
    const { history, build, signal } = this.#options;
    const [repository, hash] = [history.root ?? '', night.commit?.hash ?? ''];
    const checkout = await this.#checkoutOf(repository, hash);
    const requested = await withModulesAt(checkout, repository, hash, this.#options.requested);
    const { ipcOutput, timedOut } = await execaNode(modulePath(import.meta.url, './baseline-process'), {
      cwd: checkout.cwd,
      nodeOptions: [],
      ipcInput: { request, requested, roots: [repository, checkout.root] } satisfies BaselineInput,
      stdio: 'ignore',
      reject: false,
      timeout: timeoutMsOf(request),
      cancelSignal: signal,
    });
    const [output = { error: timedOut ? 'it timed out' : 'its process crashed' }] = ipcOutput as BaselineOutput[];
    if ('error' in output) {
      const hint = build === undefined ? ' (if it needs a build, pass --bisect-build)' : '';
      throw new Error(`commit ${shortHash(hash)} can't be run${hint}: ${output.error}`);
    }
    this.#cpuMs += output.cpuMs;
    return output.results;
  }

  async #checkoutOf(repository: string, hash: string): Promise<Checkout> {
    const { build, say, signal } = this.#options;
    const existing = this.#checkouts.get(hash);
    if (existing !== undefined) return existing;
    await this.#requireOwnPrograms(repository);
    if (this.#checkouts.size === buildsMax) throw new Error(`a night builds at most ${buildsMax} earlier commits`);
    say(`${build === undefined ? 'checking out' : 'building'} commit ${shortHash(hash)} in a temporary folder`);
    const checkout = buildCommit(repository, hash, build, signal).catch((thrown: unknown) => {
      if (thrown instanceof BuildError)
        this.failedBuild ??= `the earlier commit ${shortHash(hash)} does not build: ${thrown.message}`;
      throw thrown;
    });
    this.#checkouts.set(hash, checkout);
    return checkout;
  }

  /** Otherwise both commits would run the same programs, and the build might replace tonight's. */
  async #requireOwnPrograms(repository: string): Promise<void> {
    const { system: reference, settings } = this.#options.requested;
    const { system, module } = await loadAnySystem(reference);
    if (!isModulePath(reference) || !isProjectFile(repository, realpathSync(module)))
      throw new Error('its definition is not in this repository');
    if (system.compose !== undefined) throw new Error('the images of a compose project are not in its repository');
    if (system.systemKind === 'protocol') return;
    const files = [...(await namedFiles(system, module, settings)), ...this.#read];
    if (!files.some((path) => isProjectFile(repository, path)))
      throw new Error('its programs are installed outside this repository');
  }
}

/** Names the user's modules by their paths in the checkout, also those that have been moved since. */
async function withModulesAt(
  { root }: Checkout,
  repository: string,
  hash: string,
  requested: RequestedCampaign,
): Promise<RequestedCampaign> {
  // Each rename has three entries: its status, the old path and the new one.
  const renames = await gitList('-C', repository, 'diff', '-z', '-M', '--name-status', '--diff-filter=R', hash, '--');
  const locate = (reference: string): string => {
    if (!isModulePath(reference)) return reference;
    const path = realpathSync(reference);
    const at = renames.findIndex((name, index) => index % 3 === 2 && join(repository, name) === path);
    const earlier = join(root, renames[at - 1] ?? relative(repository, path));
    return isProjectFile(repository, path) && existsSync(earlier) ? earlier : path;
  };
  const { system, workload, faults } = requested;
  return {
    ...requested,
    system: locate(system),
    workload: workload && locate(workload),
    faults: faults?.map(locate) ?? null,
  };
}
