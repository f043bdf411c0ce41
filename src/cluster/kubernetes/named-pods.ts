/** What the user has said on the command line or in the project's configuration. It is never read from a stored run. */
export interface NamedPods {
  readonly context?: string;
  readonly namespace: string;
  readonly selector: string;
  readonly container?: string;
  readonly agentImage: string;
  readonly operatorSelector?: string;
  readonly operatorNamespace?: string;
}
