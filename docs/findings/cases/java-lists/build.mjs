// `node build.mjs ratis` prepares a campaign. The scripts build what they need by themselves.
import { build } from './cluster.mjs';

await build(process.argv[2]);
