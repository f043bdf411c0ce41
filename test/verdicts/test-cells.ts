/** Makes a test of each cell. */

import { expect, it } from 'vitest';
import { temporaryFolder } from '../temporary-folder.ts';
import { nameOf, type Cell } from './cells.ts';
import { runCell } from './run-cell.ts';

export function testCells(cells: readonly Cell[]): void {
  const folder = temporaryFolder('cells');
  for (const cell of cells)
    it(`a default test gives the right verdict on ${nameOf(cell)}`, { timeout: 600_000 }, async () => {
      const { isRight, runs } = await runCell(folder, cell);
      expect(isRight, runs.map(({ verdict, reason }) => `${verdict} ${reason}`).join('\n')).toBe(true);
    });
}
