/** The environment in which this Node passes itself off as the last one that Clew refuses, and what Clew then says. */

const disguise = 'Object.defineProperty(process.versions, "node", { value: "25.9.0" })';

export const olderNode = { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(disguise)}` };

export const olderNodeSentence = `Clew needs Node.js 26 or newer (https://nodejs.org), but ${process.execPath} is version 25.9.0.`;
