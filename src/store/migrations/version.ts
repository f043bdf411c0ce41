/** Every stored file but a schedule still has version 1. */

/** The version of a record as a message shows it, if this Clew can't read it. Otherwise null. */
export function unknownVersion({ version }: { readonly version?: unknown }): string | null {
  if (version === 1) return null;
  return version === undefined ? 'none' : JSON.stringify(version);
}
