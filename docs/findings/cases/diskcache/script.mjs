// diskcache 5.6.4. Mended in: none.
// One thread overwrites a large value while another reads it. Nothing deletes the key.
import { execFileSync } from 'node:child_process';
import { installPython, newFolder } from '../programs.mjs';
import { verdict } from '../servers.mjs';

const code = `
import diskcache, os, threading, time
index = diskcache.Index("data", key="x" * 40_000)
def overwrite():
    while True:
        index["key"] = "x" * 40_000
threading.Thread(target=overwrite).start()
end = time.time() + 60
try:
    while time.time() < end:
        index["key"]
except KeyError as error:
    print(repr(error), flush=True)
os._exit(0)
`;
const error = execFileSync(installPython(), ['-c', code], { cwd: newFolder(), encoding: 'utf8' }).trim();
verdict(error !== '', `reading a key that is only overwritten raises ${error || 'nothing'}`);
