import { workloadCells } from '../../verdicts/cells.ts';
import { testCells } from '../../verdicts/test-cells.ts';

testCells(workloadCells().filter(({ shape }) => shape === 'gateways'));
