/** The results of `clew doctor SYSTEM`. */

import type { Run } from '../execute/run.ts';

/** The steps that `--only` and `--from` take, in the order in which they run. */
export const orderedSteps = [
  'start',
  'status',
  'methods',
  'functions',
  'history',
  'replicas',
  'errors',
  'dropped-write',
  'stale-read',
  'wiped-disks',
  'durability',
  'kill',
  'failover',
  'restart',
  'full-outage',
  'start-order',
  'upgrade',
  'rollback',
] as const;

export type OrderedStep = (typeof orderedSteps)[number];

export type StepName =
  | OrderedStep
  | 'definition'
  | 'pods'
  | 'rights'
  | 'pod-security'
  | 'faults'
  | 'agent-image'
  | 'fields'
  | 'teardown'
  | 'exits';

/** Whether a step from `first` to `last` was selected. */
export type Selection = (first: OrderedStep, last?: OrderedStep) => boolean;

export const selectionOf =
  (from: OrderedStep = 'start', to: OrderedStep = 'rollback'): Selection =>
  (first, last = first) =>
    orderedSteps.indexOf(from) <= orderedSteps.indexOf(last) && orderedSteps.indexOf(first) <= orderedSteps.indexOf(to);

export const isOrdered = (name: string): name is OrderedStep => orderedSteps.some((one) => one === name);

export interface Fix {
  /** The field to add or change. A method of the clients is `client.read`. */
  readonly field: string;
  /** The role or needed server that the field applies to. */
  readonly group?: string | undefined;
  readonly advice: string;
}

export interface Step {
  readonly name: StepName;
  /** `warning`: tests work, but see less than they could, or Clew can't tell whether it is a mistake. */
  readonly status: 'passed' | 'failed' | 'warning' | 'not-checked';
  readonly detail: string;
  readonly fix?: Fix;
  /** Lines to show as they are, such as a manifest. */
  readonly listing?: string;
  /** What the nodes printed last, where that may show the cause. */
  readonly logs?: readonly { readonly node: string; readonly text: string }[];
  /** The time that a start, failover or restart took, on the cluster's clock. */
  readonly tookMs?: number;
}

export const passed = (name: StepName, detail: string): Step => ({ name, status: 'passed', detail });
export const skipped = (name: StepName, detail: string): Step => ({ name, status: 'not-checked', detail });
export const failed = (name: StepName, detail: string, fix: Fix): Step => ({ name, status: 'failed', detail, fix });
export const warning = (name: StepName, detail: string, fix: Fix): Step => ({ name, status: 'warning', detail, fix });

export const seconds = (ms: number): string => `${Number((ms / 1000).toFixed(1))} s`;

/** For a step that was skipped because Clew makes no calls of its own in a workload of `defineWorkload`. */
export const adviceOnSingleCalls = ({ underTest: { workload } }: Run): string =>
  workload.ownClient !== undefined && workload.reads === undefined
    ? '; if its checkers accept any subset of the calls, set "independentCalls"'
    : '';
