/** Size limits for reading histories. docs/reference/files.md lists them. */

export const historyLimits = {
  /** For one line or operation. It is parsed in one go, which no budget or signal can interrupt. */
  recordBytes: 32 * 1024 * 1024,
  /** For one CSV row, whose parser is ten times slower. */
  rowBytes: 4 * 1024 * 1024,
  /** For dbcop's JSON, and for a line of the other formats of sessions. Each is parsed in one go. */
  sessionsBytes: 256 * 1024 * 1024,
  /** Files and folders in a zip archive, which are all listed before a budget can end the read. */
  zipEntries: 100_000,
  /** For the history in a zip archive, once it is unpacked. */
  zippedBytes: 16 * 2 ** 30,
  /** Nesting depth of lists and objects. */
  depth: 500,
  /** Characters of one number: converting digits to a bigint takes more than linear time. */
  digits: 1000,
  /** Columns number them with 16 bits. */
  operationNames: 65_536,
} as const;
