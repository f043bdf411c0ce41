const { test } = require('node:test');

for (const type of ['gc', 'gc', 'mark']) new PerformanceObserver(() => {}).observe({ type });
test('passes', ({ assert }) => assert.deepStrictEqual([1], [1]));
test('fails', () => require('node:assert').ok(process.cpuUsage().user > 0));
