/** The rights that Clew needs in a namespace. */

import type { Kubectl } from './kubectl.ts';

export interface Rule {
  readonly resource: string;
  readonly verbs: readonly string[];
  /** What a test lacks without it. Absent if no test works without it. */
  readonly purpose?: string;
}

export const deletionRule: Rule = { resource: 'pods', verbs: ['delete'], purpose: 'the fault delete-pod' };
export const eventsRule: Rule = { resource: 'events', verbs: ['list', 'watch'], purpose: 'events in the report' };
export const execRule: Rule = {
  resource: 'pods/exec',
  verbs: ['get', 'create'],
  purpose: 'the commands of a definition',
};

const rules: readonly Rule[] = [
  { resource: 'pods', verbs: ['get', 'list', 'watch'] },
  { resource: 'pods/log', verbs: ['get'] },
  { resource: 'pods/ephemeralcontainers', verbs: ['update'] },
  { resource: 'pods/attach', verbs: ['get', 'create'] },
  deletionRule,
  eventsRule,
  execRule,
];

async function isAllowed(kubectl: Kubectl, path: string, verb: string): Promise<boolean> {
  const [resource, subresource] = path.split('/');
  const review = {
    apiVersion: 'authorization.k8s.io/v1',
    kind: 'SelfSubjectAccessReview',
    spec: { resourceAttributes: { namespace: kubectl.namespace, resource, subresource, verb } },
  };
  const url = '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews';
  const response = await kubectl.run(['create', '--raw', url, '-f', '-'], JSON.stringify(review));
  return (JSON.parse(response) as { readonly status: { readonly allowed: boolean } }).status.allowed;
}

export async function missingRules(kubectl: Kubectl): Promise<readonly Rule[]> {
  // If a login is due, each of several calls at once would run its own.
  await isAllowed(kubectl, 'pods', 'get');
  const answers = await Promise.all(
    rules.map(({ resource, verbs }) => Promise.all(verbs.map((verb) => isAllowed(kubectl, resource, verb)))),
  );
  return rules.filter((_, i) => answers[i]?.includes(false));
}

/** As YAML. */
export const roleFor = (namespace: string): string =>
  [
    'apiVersion: rbac.authorization.k8s.io/v1',
    'kind: Role',
    `metadata: { name: clew, namespace: ${namespace} }`,
    'rules:',
    ...rules.map(
      ({ resource, verbs, purpose }) =>
        `  - { apiGroups: [''], resources: [${resource}], verbs: [${verbs.join(', ')}] }${purpose ? ` # for ${purpose}` : ''}`,
    ),
  ].join('\n');
