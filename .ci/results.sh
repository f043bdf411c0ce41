# shellcheck shell=bash disable=SC2154 # part of .ci/run
# What lets the release suite resume: .ci/results/PRODUCT/SEED has the log of each job, and the counts and inputs of those that passed.

# All files that git does not ignore, whether they are committed or not.
source_files() {
  local file
  git ls-files -z --cached --others --exclude-standard | LC_ALL=C sort -zu | while IFS= read -rd '' file; do
    if [ -e "$file" ] || [ -L "$file" ]; then printf '%s\0' "$file"; fi
  done
}

# The files on which a job's result depends. A file is an input of every job unless it is named here: a test file,
# the manual and its site, the benchmarks, or a page for developers. `own_inputs` says which of those a job reads.
input_files() { # <pattern of own inputs>
  local unshared='test/.*\.test\.ts$|docs/|site/|bench/|[^/]*\.md$|(src|checkers|nemesis|reports|systems)/(.*/)?README\.md$|test/README\.md$'
  grep -zP "^(?:$1|(?!$unshared))" "$work/source-files"
}

# Covers names, contents, modes and the targets of links.
files_hash() { # <pattern of own inputs>
  input_files "$1" | tar --create --format=gnu --mtime=@0 --owner=0 --group=0 --numeric-owner --null --files-from=- |
    sha256sum | cut -c-16
}

# Unlike the hash, these also show an edit that was undone while a job ran.
source_times() {
  source_files | xargs -0 stat --format='%n %a %s %y' --
}

# Sets `results` and CLEW_SAMPLE. The seed stays until the product changes, so that the suite also resumes on a later day.
open_results() {
  local folder
  source_times >"$work/source-times"
  source_files >"$work/source-files"
  folder=.ci/results/$(files_hash '$')
  CLEW_SAMPLE=${CLEW_SAMPLE:-$(cat "$folder/seed" 2>/dev/null || echo $(($(date +%s) / 86400)))}
  if [[ ! $CLEW_SAMPLE =~ ^[1-9][0-9]{0,8}$ ]]; then
    printf 'FAILED: CLEW_SAMPLE must be a number from 1 to 999999999, not "%s"\n' "$CLEW_SAMPLE" >>"$work/failures"
    exit 2
  fi
  export CLEW_SAMPLE
  results=$folder/$CLEW_SAMPLE
  mkdir -p "$results"
  [ -e "$folder/seed" ] || printf '%s\n' "$CLEW_SAMPLE" >"$folder/seed"
}

describe_results() {
  printf 'seed: CLEW_SAMPLE=%s; results and logs: %s\n' "$CLEW_SAMPLE" "$results"
}

restore_passed_jobs() {
  local job
  for job in "${selected[@]}"; do
    [ -s "$results/$job.passed/counts" ] || continue
    [ "$(cat "$results/$job.passed/inputs")" = "$(files_hash "$(own_inputs "$job")")" ] || continue
    cp -r "$results/$job.passed" "$work/jobs/$job"
    touch "$work/jobs/$job/earlier"
  done
}

recorded_job() { # <job>
  local folder=$work/jobs/$1 changes failed
  rm -rf "$results/$1.passed" "$results/$1.partial"
  files_hash "$(own_inputs "$1")" >"$folder/inputs"
  timed_job "$1" | tee --ignore-interrupts --append "$results/$1.log"
  if ! changes=$(source_times | diff "$work/source-times" -); then
    rm "$folder/counts"
    printf 'FAILED: %s does not count, because the source has changed:\n%s\n' "$1" "$changes" >>"$work/failures"
    touch "$work/stopped"
    return
  fi
  read -r _ failed _ <"$folder/counts"
  [ "$failed" -eq 0 ] || return 0
  cp -r "$folder" "$results/$1.partial"
  mv "$results/$1.partial" "$results/$1.passed"
}
