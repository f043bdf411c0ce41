/** What the rest of Clew needs to know of a bundled server. Each server exports its own, and `index.ts` lists them. */

/** Decodes one direction of a connection. It sees writes as the program makes them, whatever pieces they arrive in. */
export interface MessageReader {
  /** The texts of the messages that this write completes; null if the bytes are not of this protocol. */
  read(chunk: Buffer): readonly string[] | null;
  /** Whether a message has begun and not ended. */
  readonly isPartial: boolean;
}

/** Decodes one connection for traces. Each text of `responses` answers the oldest open text of `requests`. */
export interface WireDecoder {
  readonly requests: MessageReader;
  readonly responses: MessageReader;
  /** The server's number for the connection, once it is known. Reports show such transactions side by side. */
  session?(): number | undefined;
}

/** A line of `clew doctor`. */
export interface ServerFinding {
  readonly name: string;
  readonly there: boolean;
  readonly detail: string;
  readonly neededFor: string;
  readonly get: string;
}

export interface ServerDescription {
  /** Traces offer it every connection, so the protocol also shows for a server that the user defines. */
  readonly decoder?: () => WireDecoder;
  readonly doctor: () => ServerFinding;
}

export const shorter = (text: string, max: number): string => (text.length > max ? `${text.slice(0, max - 1)}…` : text);

/** Reports shorten texts further, around the relevant part. */
export const textMax = 2000;
export const valueMax = 1000;
