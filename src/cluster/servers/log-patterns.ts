/** Reports the lines of logs that the definition forbids, as violations: once for each node, pattern and message. */

import { StringDecoder } from 'node:string_decoder';

import type { NodeId } from '../../definitions/protocol.ts';
import type { ServerSystem } from '../../definitions/server.ts';
import type { ServerMachine, ServerMachines } from '../machines/platform.ts';
import type { Site } from '../machines/software.ts';
import { lineReader } from '../node-log.ts';
import { matchesAny, matching, type NodeFiles } from '../storage/node-files.ts';
import { causeOfLogLine } from '../../core/cause.ts';

/** The longest quotation. */
const lineMax = 500;
/** For each node and pattern. Lines may differ in data that looks like words. */
const messagesMax = 10;

/** `nodes` are the system's own, without the servers that it needs. */
export function logPatterns(
  { forbiddenLogs = [], logFiles = [] }: Pick<ServerSystem, 'forbiddenLogs' | 'logFiles'>,
  nodes: readonly NodeId[],
  site: () => Site<ServerMachines>,
) {
  const reported = new Map(
    nodes.map((node) => [node, new Map(forbiddenLogs.map((pattern) => [pattern, new Set<string>()]))]),
  );
  const check = (node: NodeId, line: string, file?: string): void => {
    for (const [pattern, messages] of reported.get(node) ?? []) {
      // Unlike `test`, it has no state for a global pattern.
      const at = line.search(pattern);
      if (at < 0 || messages.size >= messagesMax) continue;
      const message = causeOfLogLine(line, pattern);
      if (messages.has(message)) continue;
      messages.add(message);
      const from = at < lineMax / 2 ? 0 : at - lineMax / 2;
      const where = file === undefined ? `${node} printed` : `${file} of ${node} has`;
      const quotation = line.slice(from, from + lineMax).trim();
      // The name states the rule. It is part of a failure class, which users' lists of accepted failures match.
      site().emit(
        node,
        'violation',
        `no log line matches ${String(pattern)}`,
        `violated, because ${where}: ${quotation}`,
        { subclass: message },
      );
    }
  };
  let filesRead: number | null = null;
  const checkFiles = async (node: NodeId, files: NodeFiles): Promise<void> => {
    for await (const { name, content } of matching(files, logFiles)) {
      filesRead = (filesRead ?? 0) + 1;
      const [decoder, read] = [new StringDecoder(), lineReader((line) => check(node, line, name))];
      for await (const chunk of content?.() ?? []) read(decoder.write(chunk));
      read('\n');
    }
  };
  const checkSimulatedFiles = (machine: ServerMachine): void => {
    const all = [...(machine.dataFiles?.() ?? []), ...(machine.writtenFiles?.() ?? [])];
    for (const file of all.filter(({ name }) => matchesAny(name, logFiles))) {
      filesRead = (filesRead ?? 0) + 1;
      for (const line of file.read(0, file.bytes).toString().split('\n')) check(machine.name, line, file.name);
    }
  };
  return {
    filesRead: (): number | null => filesRead,
    /** Takes a line that a node has printed. */
    printed: (node: NodeId, line: string): void => check(node, line),
    /** Reads the nodes' `logFiles`. */
    async readFiles(): Promise<void> {
      if (forbiddenLogs.length === 0 || logFiles.length === 0) return;
      filesRead = 0;
      for (const machine of site().machines.all.filter(({ name }) => nodes.includes(name))) {
        const { name, files, faulty } = machine;
        if (files === undefined) checkSimulatedFiles(machine);
        else await (faulty?.unhindered(() => checkFiles(name, files)) ?? checkFiles(name, files));
      }
    },
  };
}
