import { fieldCells } from '../../verdicts/cells.ts';
import { testCells } from '../../verdicts/test-cells.ts';

testCells(fieldCells);
