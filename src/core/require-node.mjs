/** Importing this module throws on a Node that is too old for Clew. It is plain JavaScript, which such a Node can read. */

const least = 26;

// The path matters: in a package's scripts, `node` may be one from node_modules.
if (Number.parseInt(process.versions.node, 10) < least)
  throw new Error(
    `Clew needs Node.js ${least} or newer (https://nodejs.org), but ${process.execPath} is version ${process.versions.node}.`,
  );
