/** Importing this module throws on a Node that is too old for Clew. It is plain JavaScript, which such a Node can read. */

export const leastNode = 26;

// The path matters: in a package's scripts, `node` may be one from node_modules.
if (Number.parseInt(process.versions.node, 10) < leastNode)
  throw new Error(
    `Clew needs Node.js ${leastNode} or newer (https://nodejs.org), but ${process.execPath} is version ${process.versions.node}.`,
  );
