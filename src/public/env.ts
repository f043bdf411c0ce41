/**
 * `Env` and its parts, as `clew` exports them. They accept the `Json` of `clew`, which is that of histories and includes bigints, so that a
 * system can import everything from `clew`. Messages and disks carry no bigints: a protocol never receives one.
 */

import type { Json } from '../core/json.ts';
import type { Disk as OwnDisk, Env as OwnEnv, RequestId, Response as OwnResponse } from '../definitions/protocol.ts';

/** A node's response. It is the `Response` of `clew/system`, but takes the `Json` of `clew`. */
export type Response = OwnResponse | { readonly type: 'ok'; readonly value?: Json };

/** A node's durable storage. It is the `Disk` of `clew/system`, but takes the `Json` of `clew`. */
export interface Disk extends OwnDisk {
  put(name: string, value: Json): void;
  append(log: string, record: Json): void;
}

/** A node's environment. It is the `Env` of `clew/system`, but takes the `Json` of `clew`. */
export interface Env<Message> extends OwnEnv<Message> {
  readonly disk: Disk;
  sign(value: Json): string;
  verify(signer: string, value: Json, signature: string): boolean;
  digest(value: Json): string;
  reply(request: RequestId, response: Response): void;
  probe(name: string, detail?: Json): void;
}
