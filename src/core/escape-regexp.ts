/** A pattern that matches exactly this text. Node 20 has no `RegExp.escape`. */
export const escapeRegExp = (text: string): string => text.replaceAll(/[\\^$.*+?()[\]{}|/]/g, String.raw`\$&`);
