/** What the kernel needs of the real machine, for use inside a run. This file loads nothing of the kernel. */

import { join } from 'node:path';
import * as machine from '../../core/linux-support.ts';
import { packageRoot } from '../../core/package.ts';
import { unguarded } from '../os/isolation/fence.ts';

export const stubFile = (): string => join(packageRoot, 'src/sim/linux/stub/stub-x64');

export const processorField: typeof machine.processorField = (name) => unguarded(() => machine.processorField(name));
export const whyNoLinux: typeof machine.whyNoLinux = (...given) => unguarded(() => machine.whyNoLinux(...given));
