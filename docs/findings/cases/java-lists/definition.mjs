import { lists, request, transfer } from '../lists/lists.mjs';
import { serverCommand } from './command.mjs';

/** Reads at its own node, which is to be linearizable at followers too. */
function queryingClient(own) {
  const client = lists.client(own);
  let isReading = false;
  return {
    read(key) {
      isReading = true;
      return request(own, 'query', key);
    },
    append(key, element) {
      isReading = false;
      return client.append(key, element);
    },
    host: () => (isReading ? own.host : client.host()),
  };
}

/** The fields of a service that extends src/Replica.java. With `--set reads=log`, reads go through the log. */
export const javaLists = (library, properties) => ({
  ...lists,
  name: library,
  settingNames: ['reads'],
  answersWithinS: 2,
  recoversWithinS: 30,
  run({ index, nodes }) {
    const addresses = nodes.map(({ host }) => `${host}:7000`);
    return { command: serverCommand(library, index, addresses, properties) };
  },
  client: (node) => (node.settings.reads === 'log' ? lists.client(node) : queryingClient(node)),
  faultCommands: { transfer },
});
