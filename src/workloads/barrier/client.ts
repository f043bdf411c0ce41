/** The typed client for barriers. */

import { Face, type ServiceClient } from '../service-client.ts';

/**
 * A client of the barrier `name`, which waits for `size` programs. All of them have to name the same size.
 *
 * A program that dies while it waits loses its place after 1.5 s. `protocolClient` waits for 2.5 s, or for `operationMs`.
 * After `InDoubt`, enter again: the program is counted once. If all had arrived and only the response was lost, the others
 * are one round ahead, and `enter` returns a higher generation than the program expects.
 */
export class Barrier extends Face {
  readonly size: number;

  constructor(client: ServiceClient, name: string, size: number) {
    super(client, name);
    this.size = size;
  }

  /**
   * Waits until `size` programs have arrived, and returns their generation, counted from 1. Rejects with `InDoubt` if
   * they did not arrive in time, or if the response was lost.
   */
  async enter(): Promise<number> {
    return Number(await this.command('enter', this.size));
  }
}
