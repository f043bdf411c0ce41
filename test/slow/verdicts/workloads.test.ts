import { sample } from '../../sample.ts';
import { workloadCells } from '../../verdicts/cells.ts';
import { testCells } from '../../verdicts/test-cells.ts';

// All three shapes would take half of the release suite's CPU time.
testCells(sample([0, 1, 2], 1).flatMap((rotation) => workloadCells(rotation)));
