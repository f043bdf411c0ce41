import { expect, it } from 'vitest';
import { rustName } from '../../../src/sim/linux/stacks/rust-names.ts';

// Symbols of Rust 1.100.
it.each([
  ['_RNvCsVq7X8N0gnP_1m4main', 'm::main'],
  ['_RNCNvCsVq7X8N0gnP_1m5serve0B3_', 'm::serve::{closure}'],
  ['_RNvMNtCsVq7X8N0gnP_1m3walINtB2_3LoghE6appendB4_', 'm::wal::Log::append'],
  ['_RNvMNtCsVq7X8N0gnP_1m5otherINtNtB4_3wal3LoghE8truncate', 'm::wal::Log::truncate'],
  ['_RNvXs_NtCsVq7X8N0gnP_1m3walINtB4_3LoghENtB4_5Store4syncB6_', '<m::wal::Log as m::wal::Store>::sync'],
  ['_RNvYAhj4_NtNtCsVq7X8N0gnP_1m3wal5Store5twiceBb_', '<_ as m::wal::Store>::twice'],
])('%s is %s', (symbol, name) => {
  expect(rustName(symbol)).toBe(name);
});

it.each(['append', '_ZN5store3log6appendE', '_RNvB_4main', '_RINvC1m1fK', '_R'])('%s gets no name', (symbol) => {
  expect(rustName(symbol)).toBeNull();
});
