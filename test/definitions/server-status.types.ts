/** What a definition's `status` may return. The type checker judges this file. */

import { expectTypeOf } from 'vitest';
import type { Json, ServerStatus, ServerSystem } from '../../src/public/system.ts';

type Returned = Awaited<ReturnType<NonNullable<ServerSystem['status']>>>;
expectTypeOf<ServerStatus>().toExtend<Returned>();
expectTypeOf<ServerStatus & { lag: number }>().toExtend<Returned>();
expectTypeOf<Record<string, Json>>().toExtend<Returned>();
expectTypeOf<{ term: string }>().toExtend<Returned>();
expectTypeOf<{ term: string }>().not.toExtend<ServerStatus>();
