/** The cases of the benchmark: one folder each, with a `case.json` that Clew never sees. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Ajv } from 'ajv';
import { withoutSubclass } from '../../src/core/subclass.ts';

/**
 * The folders of cases: libraries of Node.js and of Go, and replicated systems, which run as Linux programs. A case in
 * `raft-libraries` is a release of a replicated system with several bugs, whose failures are traced in their logs.
 * `current` has recent releases, in which campaigns look for new bugs, and `etcd` the bugs of etcd's own track record that `replicated` lacks.
 */
export const groups = ['node', 'go', 'replicated', 'etcd', 'raft-libraries', 'current'] as const;

/** Whether the failures of a group's cases are traced one by one, since no signature judges them. */
export const isTraced = ({ group }: Pick<Case, 'group'>): boolean => group === 'raft-libraries' || group === 'current';

const registries = ['npm', 'go', 'maven', 'conda-forge', 'crates.io'] as const;
export type Registry = (typeof registries)[number];

/** Exact versions, by the name of a package in the case's registry. Maven's names are `group:artifact`. */
export type Versions = Readonly<Record<string, string>>;

/** Regular expressions for the class of a failure and for its reason. */
export interface Signature {
  readonly class: string;
  readonly reason: string;
}

interface CaseFile {
  readonly project: string;
  /** The URL of the public issue, pull request or commit. */
  readonly source: string;
  /** What a client sees. Cases that are traced need none. */
  readonly symptom?: string;
  /** By default npm in `node/`, and Go elsewhere. */
  readonly registry?: Registry;
  readonly bad: Versions;
  /** Null if no release has the fix. */
  readonly fixed: Versions | null;
  /** Packages of conda-forge, from which the cluster upgrades to either version. */
  readonly previous?: Versions;
  /** What both versions are installed with. */
  readonly dependencies?: Versions;
  /** Folders of `common/` whose files belong to the project too. */
  readonly common?: readonly string[];
  /** Further files of the project: for each path in it, a path in this repository. */
  readonly files?: Readonly<Record<string, string>>;
  /** Native addons that install scripts would compile, as paths in node_modules. */
  readonly addons?: readonly string[];
  /** The CPU time for the bad version, where it is not that of the group. */
  readonly budgetSeconds?: number;
  /** For `--faults`, where the bug needs faults that no campaign has by default. */
  readonly faults?: readonly string[];
  /** A failure is this bug if it matches one of these. Cases that are traced have none. */
  readonly signatures?: readonly Signature[];
  /** A regular expression that the faults of its minimal run must match too, as JSON. */
  readonly minimalFaults?: string;
  /** Why campaigns miss the bug, for the tables. The case counts like any other. */
  readonly miss?: string;
  /** Why a failure with its signature may be another bug. The case then does not count as found. */
  readonly doubt?: string;
  /** No campaign runs on it while the search is being developed, so that it can show how well that generalizes. */
  readonly isSetAside?: true;
  /** Why it can't be installed, or why the bug can't happen in the simulator. */
  readonly unavailable?: string;
}

export interface Case extends CaseFile {
  readonly name: string;
  readonly group: (typeof groups)[number];
  readonly registry: Registry;
  readonly signatures: readonly Signature[];
  readonly directory: string;
}

export interface Failure {
  readonly failure: string;
  readonly reason: string;
}

const text = { type: 'string', minLength: 1 };
const texts = { type: 'array', items: text };
/** A range would make a measurement depend on its day. Go also takes the hash of a commit. */
const exact = { type: 'string', pattern: '^(v?\\d+\\.\\d+\\.\\d+([-+][\\w.+-]+)?|[0-9a-f]{7,40})$' };
/** To Maven, whose names have a colon, `2.6` is exact too. */
const jars = { ':': { type: 'string', pattern: '^\\d[\\w.-]*$' } };
const versions = { type: 'object', minProperties: 1, patternProperties: jars, additionalProperties: exact };
const object = (required: object, optional: object = {}) => ({
  type: 'object',
  properties: { ...required, ...optional },
  required: Object.keys(required),
  additionalProperties: false,
});
const signatures = { type: 'array', minItems: 1, items: object({ class: text, reason: text }) };

const ajv = new Ajv();
const isCaseFile = ajv.compile<CaseFile>(
  object(
    { project: text, source: text, bad: versions, fixed: { ...versions, nullable: true } },
    {
      symptom: text,
      signatures,
      files: { type: 'object', additionalProperties: text },
      dependencies: versions,
      common: texts,
      addons: texts,
      faults: texts,
      budgetSeconds: { type: 'number', exclusiveMinimum: 0 },
      minimalFaults: text,
      miss: text,
      doubt: text,
      registry: { enum: registries },
      previous: versions,
      isSetAside: { const: true },
      unavailable: text,
    },
  ),
);

/** All cases under `root`, sorted by group and name. */
export function readCases(root: string): readonly Case[] {
  return groups.flatMap((group) => {
    const folder = join(root, group);
    const entries = existsSync(folder) ? readdirSync(folder, { withFileTypes: true }) : [];
    const names = entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
    return names.sort().map((name) => {
      const directory = join(folder, name);
      const path = join(directory, 'case.json');
      const content: unknown = JSON.parse(readFileSync(path, 'utf8'));
      if (!isCaseFile(content)) throw new Error(ajv.errorsText(isCaseFile.errors, { dataVar: path }));
      if ((content.signatures === undefined || content.symptom === undefined) && !isTraced({ group }))
        throw new Error(`${path} must have signatures and a symptom`);
      return { registry: group === 'node' ? 'npm' : 'go', signatures: [], ...content, name, group, directory };
    });
  });
}

/** The folders whose files make up the project of a case. A later file replaces an earlier one. */
export const foldersOf = ({ directory, common = [] }: Case): readonly string[] => [
  ...common.map((name) => join(directory, '../../common', name)),
  directory,
];

/** Whether a campaign on the bad version of one case is also that of the other. */
export function haveSameCampaign(a: Case, b: Case): boolean {
  const hasOwnFiles = ({ directory }: Case): boolean => readdirSync(directory).length > 1;
  const inputsOf = ({ bad, dependencies, previous, common, files, faults, group }: Case): string =>
    JSON.stringify([bad, dependencies, previous, common, files, faults, group]);
  const isPlain = (one: Case): boolean => one.minimalFaults === undefined && !hasOwnFiles(one);
  return inputsOf(a) === inputsOf(b) && isPlain(a) && isPlain(b);
}

/** The `files` of a case, with absolute sources. */
export const filesOf = ({ directory, files = {} }: Case): readonly { source: string; target: string }[] =>
  Object.entries(files).map(([target, source]) => ({ source: join(directory, '../../../..', source), target }));

/** The cases with one of these names or groups; all that have signatures if there is none. Throws for a name that selects nothing. */
export function selectCases(cases: readonly Case[], names: readonly string[]): readonly Case[] {
  const selects = (name: string, one: Case): boolean => name === one.name || name === one.group;
  const unknown = names.find((name) => !cases.some((one) => selects(name, one)));
  if (unknown !== undefined) {
    throw new Error(`no case is called ${unknown}; choose from ${cases.map(({ name }) => name).join(', ')}`);
  }
  return cases.filter((one) => (names.length === 0 ? !isTraced(one) : names.some((name) => selects(name, one))));
}

/** Why no campaign may run on the case; null if one may. Naming a case is not enough to run one that is set aside. */
export function whySkipped({ unavailable, isSetAside }: Case, runsSetAside: boolean): string | null {
  return unavailable ?? (isSetAside && !runsSetAside ? 'It is set aside: --set-aside runs it.' : null);
}

/** A signature sees the subclass only if it names one. */
export const isTheBug = ({ signatures }: Pick<Case, 'signatures'>, { failure, reason }: Failure): boolean =>
  signatures.some(
    (one) =>
      new RegExp(one.class).test(one.class.includes('›') ? failure : withoutSubclass(failure)) &&
      new RegExp(one.reason, 's').test(reason),
  );
