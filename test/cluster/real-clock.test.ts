import { expect, it, onTestFinished, vi } from 'vitest';
import { realClock } from '../../src/cluster/clock.ts';

it('a wait for a time that has passed ends without a warning', async () => {
  const warn = vi.spyOn(process, 'emitWarning');
  onTestFinished(() => warn.mockRestore());
  await realClock.sleep(-1000);
  expect(warn).not.toHaveBeenCalled();
});
