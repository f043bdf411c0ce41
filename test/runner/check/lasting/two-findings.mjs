import { workload as tickets } from '../../../../examples/take-tickets.ts';

const findings = ['known', 'new'].map((kind) => ({ kind, reason: kind, operation: 0, others: [] }));
const checker = { name: 'mine', check: () => ({ valid: false, reason: 'known', findings }) };

export const workload = { ...tickets, checkers: () => [checker] };
