/** What a test tells the stand-in for Kubernetes, and what it gets back. */

export interface Setup {
  /** The environment of the servers; see server.ts. */
  readonly env?: Readonly<Record<string, string>>;
  /** The ports that the kernel gives to the pods' connections, as `LOW HIGH`. */
  readonly localPorts?: string;
  /** More fields of each pod's spec, and of each pod that replaces another. */
  readonly spec?: object;
  readonly laterSpec?: object;
  /** A container with this name comes before the server's. */
  readonly sidecar?: string;
  /** `only`: the pods report no IPv4 address. */
  readonly ipv6?: 'also' | 'only';
  /** Restarts from before the test. */
  readonly restarts?: number;
  /** A Job's pod with the servers' label starts when the first pod is deleted. */
  readonly hasBackup?: boolean;
  /** All processes in the agents' containers get SIGKILL, once a pod is cut off and a server is paused. */
  readonly killsAgents?: boolean;
  /** Once a pod is cut off, the watches end and the API server refuses the login. Other connections stay open. */
  readonly expiresLogin?: boolean;
  /** What Node.js in the agents reports. The user may never read the machines. */
  readonly architecture?: string;
}

export interface Outcome {
  readonly exitCode: number | null;
  readonly output: string;
  /** Such as `deleted db-0`, and each line that a server has printed. */
  readonly events: readonly string[];
  /** The tables and the stopped servers that the pods have after the command. */
  readonly leftovers: readonly string[];
}

/** The address of the pods' machine, at which they find the API server and a proxy to the first pod. */
export const machine = '10.88.0.1';
/** Another address of the API server. */
export const otherApiServer = '10.88.0.2';
export const proxyPort = 7100;
export const addressOf = (index: number): string => `10.88.0.${10 + index}`;
