/** What the kernel needs of the real machine, for use inside a run. This file loads nothing of the kernel. */

import * as machine from '../../core/linux-support.ts';
import { unguarded } from '../os/isolation/fence.ts';

export const { stubFile } = machine;

export const processorField: typeof machine.processorField = (name) => unguarded(() => machine.processorField(name));
export const whyNoLinux: typeof machine.whyNoLinux = (...given) => unguarded(() => machine.whyNoLinux(...given));
