/**
 * Recognizes the sanitizers that can't be simulated. They need addresses that the simulator keeps for itself, or `ptrace`.
 * Which call then fails differs between their versions, and some exit without any failed call.
 */

import type { Sections } from './sections.ts';

/** By the variable that each one reads. AddressSanitizer comes first, since it contains LeakSanitizer. */
const sanitizers = [
  ['ASAN_OPTIONS', 'AddressSanitizer'],
  ['TSAN_OPTIONS', 'ThreadSanitizer'],
  ['MSAN_OPTIONS', 'MemorySanitizer'],
  ['LSAN_OPTIONS', 'LeakSanitizer'],
] as const;

/** The sanitizer whose runtime is in this file: its library, or a program that is linked with it statically. */
export function sanitizerIn(sections: Sections): string | undefined {
  // Each runtime refers to this optional function, so even a stripped program has the symbol.
  if (sections.get('.dynstr')?.read().includes('__sanitizer_symbolize_code\0') !== true) return undefined;
  const texts = sections.get('.rodata')?.read();
  return sanitizers.find(([variable]) => texts?.includes(`${variable}\0`))?.[1];
}
