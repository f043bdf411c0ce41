import { describe, expect, it } from 'vitest';
import { Saga } from '../../../src/workloads/sagas/client.ts';
import { Refused } from '../../../src/definitions/server.ts';
import { Orchestrator, type Outcome } from '../../../systems/transactions/saga/orchestrator.ts';
import { localService } from '../local-service.ts';

/** A trip, and what becomes of its steps. Who calls the services is not here: its words are given by hand. */
function trip() {
  const orchestrator = new Orchestrator();
  const service = localService(orchestrator);
  const caller = service.client();
  return {
    saga: () => new Saga(service.client(), 'to rome').take('flights', 'rome').take('hotels', 'rome', 2),
    tell: (step: number, outcome: Outcome, error = '') =>
      caller.command({ f: 'outcome', key: 'to rome', value: { step, outcome, error } }),
    at: () => orchestrator.open.get('to rome')?.at,
  };
}

describe('a saga', () => {
  it('is done when its last step is, and running it again gives the same result', async () => {
    const { saga, tell, at } = trip();
    const [one, other] = [saga().run(), saga().run()];
    await tell(0, 'done');
    await tell(0, 'done');
    expect(at()).toBe(1);
    await tell(1, 'done');
    await Promise.all([one, other, saga().run()]);
    expect(at()).toBeUndefined();
  });

  it('is refused once all steps that may have been done are compensated', async () => {
    const { saga, tell, at } = trip();
    const running = saga().run();
    await tell(0, 'done');
    await tell(1, 'unknown', 'hotels: no answer');
    // The answer came after all; it is too late.
    await tell(1, 'done');
    await tell(1, 'undone');
    expect(at()).toBe(0);
    await tell(0, 'undone');
    await expect(running).rejects.toThrow(new Refused('hotels: no answer'));
    await expect(saga().run()).rejects.toThrow(Refused);
  });

  it('needs steps, and known services', async () => {
    const client = localService(new Orchestrator()).client();
    await expect(new Saga(client, 'nowhere').run()).rejects.toThrow('steps');
    await expect(new Saga(client, 'to mars').take('rockets', 'mars').run()).rejects.toThrow('services: flights');
  });
});
