// Stands in for kubectl, with the cluster that the JSON in the file FAKE_CLUSTER describes. It only answers questions.
import { appendFileSync, readFileSync } from 'node:fs';

const file = process.env.FAKE_CLUSTER;
const {
  pods,
  denied = [],
  refusedCapabilities = [],
  architecture = 'amd64',
  failing = {},
} = JSON.parse(readFileSync(file, 'utf8'));
const line = process.argv.slice(2).join(' ');
appendFileSync(`${file}.calls`, `${line}\n`);

function respond() {
  // The first `times` calls that have the text `on` fail with `message`.
  const { on, times, message } = failing;
  const calls = readFileSync(`${file}.calls`, 'utf8').split('\n');
  if (on !== undefined && line.includes(on) && calls.filter((call) => call.includes(on)).length <= times) {
    console.error(message);
    process.exit(1);
  }
  if (line.includes('/nodes/')) return { status: { nodeInfo: { architecture } } };
  if (line === 'config current-context') return 'staging';
  if (line.includes('selfsubjectaccessreviews')) {
    const { verb, resource, subresource } = JSON.parse(readFileSync(0, 'utf8')).spec.resourceAttributes;
    return { status: { allowed: !denied.includes(`${verb} ${subresource ?? resource}`) } };
  }
  if (line.includes('/pods?')) return { items: pods };
  if (line.includes(' get ')) return pods[0];
  const refused = refusedCapabilities.find((name) => (respond.body ??= readFileSync(0, 'utf8')).includes(name));
  if (line.includes('dryRun=All') && refused === undefined) return {};
  console.error(`pods "a" is forbidden: must not include ${refused}`);
  process.exit(1);
}

const response = respond();
console.log(typeof response === 'string' ? response : JSON.stringify(response));
