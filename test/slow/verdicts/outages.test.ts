import { sample } from '../../sample.ts';
import { outageCells } from '../../verdicts/cells.ts';
import { testCells } from '../../verdicts/test-cells.ts';

testCells(sample(outageCells, 12));
