/**
 * The shell script around a host's agent. It makes the run's directory and receives the agent. When the agent has ended,
 * for whatever reason, it kills what the agent started, undoes the faults, and removes the directory. So a host heals
 * without any help from the control node.
 */

import { quote } from '../../core/shell-words.ts';

/** Files in the run's directory that the agent keeps up to date, each change before it takes effect. */
export const guardFiles = {
  /** The process groups to kill. */
  groups: 'groups',
  /** A shell script that undoes all faults. */
  undo: 'undo',
} as const;

/** Nodes inherit it, so that it also finds those that have left their process group. */
export const runVariable = 'CLEW_RUN_DIRECTORY';

/** The script prints this line when it waits for the next file, and when it starts the agent. */
export const nextLine = 'clew: next';

/**
 * Defines the shell function `as_reaper`, which runs a command as a subreaper (PR_SET_CHILD_SUBREAPER): the kernel
 * makes it the parent of its orphaned descendants. That needs no privileges, but neither a shell nor Node.js has the call.
 */
export const reaperFunction = `as_reaper() {
  case $(uname -sm) in 'Linux x86_64') prctl=157;; 'Linux aarch64') prctl=167;; Linux*) prctl=;; *) return 1;; esac
  if [ -n "$prctl" ] && command -v perl >/dev/null; then PERL_BADLANG=0 perl -e 'syscall(0 + shift, 36, 1, 0, 0, 0) == 0 or die "$!"; exec @ARGV' $prctl "$@"
  else python3 -c 'import ctypes, os, sys; sys.exit(1) if ctypes.CDLL(None).prctl(36, 1, 0, 0, 0) else os.execvp(sys.argv[1], sys.argv[1:])' "$@"; fi
}`;

/** The folder that receives Node.js and its libraries, if the host has no Node.js. */
export const sentFolder = 'sent';

/** The script that starts the Node.js that was sent, in the run's directory. */
export const sentNodeScript = 'node';

/**
 * Defines the shell function `install_node`, which writes that script. The script's folder `lib` gets only the libraries
 * that the loader names as missing or too old, because this machine's may need a newer C library than the host has.
 */
const installFunction = `install_node() {
  cat > ${sentNodeScript} <<'END'
#!/bin/sh
export LD_LIBRARY_PATH="\${0%/*}/lib\${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}"
exec "\${0%/*}/${sentFolder}/node" "$@"
END
  mkdir lib && chmod +x ${sentNodeScript} ${sentFolder}/node || return 1
  for round in ${sentFolder}/lib*; do
    said=$(./${sentNodeScript} --version 2>&1) && break
    for file in ${sentFolder}/lib*; do case $said in *"\${file##*/}: "*) mv "$file" lib;; esac; done
  done
}`;

/**
 * `sizes` has the size of each file to receive, by path; one is `agent.cjs`. `node` is the path of Node.js, or null if
 * it is sent too. The shell reads the script from the same input as the files, so it is one compound command,
 * and each file is sent only when the script asks for it. Its first line is empty, for a shell that waits for Clew.
 */
export function guardScript(sizes: ReadonlyMap<string, number>, node: string | null): string {
  const receive = [...sizes].map(
    ([path, size]) =>
      `echo '${nextLine}' && head -c ${size} > ${quote(path)} && [ $(wc -c < ${quote(path)}) -eq ${size} ] &&`,
  );
  return `
{
trap '' HUP INT TERM PIPE
PATH="$PATH:/usr/sbin:/sbin"
run=$(mktemp -d "\${TMPDIR:-/var/tmp}/clew-run-XXXXXX") && cd "$run" || exit 1
: > ${guardFiles.groups}; : > ${guardFiles.undo}
${reaperFunction}
if as_reaper true </dev/null 2>/dev/null; then reaper=as_reaper; else reaper=; fi
${node === null ? `${installFunction}\nmkdir ${sentFolder} &&` : ''}
${receive.join('\n')}
${node === null ? 'install_node && ' : ''}echo && echo '${nextLine}' && $reaper sh -c '"$0" agent.cjs; exit $?' ${node === null ? `"$run/${sentNodeScript}"` : quote(node)}
code=$?
exec </dev/null >/dev/null 2>&1
for group in $(cat ${guardFiles.groups}); do kill -9 "-$group"; done
for round in 1 2 3; do
  for found in $(grep -lsF "${runVariable}=$run" /proc/[0-9]*/environ); do found=\${found#/proc/}; kill -9 "\${found%/*}"; done
done
sh ${guardFiles.undo}
cd /; rm -rf "$run" || { sleep 2; chmod -R u+rwx "$run"; rm -rf "$run"; }
exit $code
}
`;
}
