/** Notices a number of seconds that was probably meant as milliseconds. */

const hourS = 3600;
const dayS = 24 * hourS;

/** Clew's names say their unit, as `recoversWithinS` does. */
export const isInSeconds = (name: string | number): boolean => /[a-z]S$|^seconds$/.test(String(name));

/** A sentence that follows the name of the value; null if it is plausible. 1800 and 36000 are. */
export function doubtAboutSeconds(seconds: number): string | null {
  const isWholeHours = seconds % hourS === 0 && seconds <= dayS;
  if (seconds < 1000 || seconds % 500 !== 0 || isWholeHours) return null;
  return `is in seconds, so ${seconds} is about ${Math.round(seconds / 60)} minutes: for ${seconds} ms, write ${seconds / 1000}`;
}
