/** What workloads add to the values that they write, under `recognizableValues`. */

/**
 * Values of eight digits fit a 32-bit column, fill four bytes also as a varint, and still end in their operation's number.
 * These lie well above the offsets and counters of a short run, and far from a multiple of 16 MiB, where log segments begin.
 */
export const valueOffset = 97_000_000;

/** It knows only the first million values, so that it leaves the other large numbers of a service's calls alone. */
export const hasValueOffset = (value: unknown): value is number =>
  typeof value === 'number' && value >= valueOffset && value < valueOffset + 1e6;

/** A replacer for `JSON.stringify`. */
export const withoutValueOffset = (_name: string, value: unknown): unknown =>
  hasValueOffset(value) ? value - valueOffset : value;
