/** What is mutated together, and the tests that judge it: the nearest first. */

export interface Group {
  /** Globs of sources. */
  readonly mutate: readonly string[];
  /** Test files in the order in which they are run; a mutant is done with the first that fails. */
  readonly tests: readonly string[];
}

const sources = 'checkers/linearizability';
const judges = 'test/checkers/linearizability';

const tests = (...names: readonly string[]): readonly string[] => names.map((name) => `${judges}/${name}.test.ts`);
const methods = (...names: readonly string[]): readonly string[] =>
  names.map((name) => `${sources}/methods/${name}.ts`);

/** Every source of `checkers/linearizability` is in exactly one of them: a test says so. */
export const groups: Readonly<Record<string, Group>> = {
  chains: {
    mutate: [...methods('register-zones', 'register/chains', 'register/operations')],
    tests: tests(
      'methods/elements',
      'methods/applicability',
      'methods/register-chains',
      'methods/register',
      'methods/kv',
    ),
  },
  loose: {
    mutate: methods(
      'register/candidates',
      'register/placement',
      'register/rounds',
      'register/settle',
      'register/task',
      'register/unplaceable',
    ),
    tests: tests(
      'methods/register-candidates',
      'methods/register-placement',
      'methods/register-exhaust',
      'methods/register-rounds',
      'methods/register-settle',
      'methods/register',
    ),
  },
  ties: { mutate: methods('register/ties'), tests: ['test/checkers/coarse-clock.test.ts'] },
  selection: {
    mutate: methods('register/selection', 'register/under-way'),
    tests: tests('methods/register-selection', 'evidence/prefix', 'evidence/shrink'),
  },
  containers: {
    mutate: methods('containers/*'),
    tests: tests('methods/applicability', 'methods/containers', 'methods/container-pieces', 'methods/fifo-queue'),
  },
  queues: {
    mutate: methods('fifo-queue*', 'priority-queue*', 'unordered-queue'),
    tests: tests('methods/applicability', 'methods/fifo-queue', 'methods/priority-queue', 'methods/unordered-queue'),
  },
  stack: {
    mutate: methods('stack*'),
    tests: tests('methods/elements', 'methods/applicability', 'methods/stack-bottoms', 'methods/stack'),
  },
  sets: { mutate: methods('set*'), tests: tests('methods/applicability', 'methods/set') },
  lists: {
    mutate: methods('append-list', 'elements'),
    tests: tests('methods/elements', 'methods/applicability', 'methods/append-list', 'front-end'),
  },
  'kv-appends': {
    mutate: methods('kv-appends', 'kv-appends/*'),
    tests: tests('methods/elements', 'methods/applicability', 'methods/kv-appends-parts', 'methods/kv-appends'),
  },
  tables: {
    mutate: [`${sources}/general/{heap,step-table,timeline,transitions,visited}.ts`],
    tests: tests('general/heap', 'general/timeline', 'general/transitions', 'general/visited'),
  },
  search: {
    mutate: [`${sources}/general/{candidates,explorer,frames,search,setting,settling}.ts`],
    tests: tests('general/few-configurations', 'general/search', 'general/budget'),
  },
  'own-models': {
    mutate: [`${sources}/general/{greedy,bounded-search,state-table,verification}.ts`],
    tests: tests('own-models', 'random-models'),
  },
  refutation: {
    mutate: [`${sources}/general/{classes,pursuit,refutation,tries}.ts`],
    tests: tests(
      'general/classes',
      'general/tries',
      'general/reachable',
      'general/windows',
      'general/pursuit',
      'general/few-configurations',
      'general/refutation',
      'general/budget',
    ),
  },
  evidence: {
    mutate: [`${sources}/evidence/*.ts`, `${sources}/replay-witness.ts`],
    tests: [
      ...tests(
        'replay-witness',
        'evidence/dependence',
        'evidence/taken-away',
        'evidence/shrink',
        'evidence/prefix',
        'evidence/states',
        'evidence/failure',
        'evidence',
      ),
      'test/checkers/register.test.ts',
    ],
  },
  'front-end': {
    mutate: [`${sources}/*.ts`, `!${sources}/replay-witness.ts`],
    tests: [
      ...tests('conclusion', 'part', 'turns', 'check-parts', 'streaming', 'front-end', 'confirm'),
      'test/checkers/budget.test.ts',
      'test/checkers/register.test.ts',
    ],
  },
};
