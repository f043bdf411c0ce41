import { expect, it } from 'vitest';
import { crashOutput, describeFailure, isAbnormalExit, withNativeFailure } from '../../src/core/crash-output.ts';
import { subclassOfOutput } from '../../src/core/first-error.ts';
import { nothingPrinted, withLine } from '../../src/core/printed.ts';
import { failuresOf, namedFailure } from '../../src/store/failures.ts';
import { printedStack } from '../../reports/stacks/crash.ts';
import { isStoredAs } from '../../src/store/migrations/classes.ts';

function failureOf(how: string, lines: readonly string[], loggedError?: string) {
  const printed = lines.reduce(withLine, nothingPrinted);
  const output = { ...withNativeFailure(crashOutput(printed), how, printed), ...(loggedError && { loggedError }) };
  const program = { problem: `db ended by itself with ${how}`, output };
  const crash = { node: 'n1', atMs: 0, message: describeFailure(program), program, subclass: subclassOfOutput(output) };
  const verdict = { valid: false, reason: `n1 crashed: ${crash.message}`, crashes: [crash] };
  return failuresOf('crashes', verdict).map(namedFailure)[0];
}

const warning = 'W> cannot set the limit of open files';
const libunwind = [
  'Segmentation fault',
  '  code: SEGV_MAPERR',
  '  rax      0x0                0',
  'Attempting backtrace... Note: since the server has already crashed, ',
  'this may fail as well',
  '#0  0x59aad9 in print_backtrace+9',
  '#1  0x446a37 in _ZL12sig_fatal_cbiP9siginfo_tPv+c7',
  '#2  0x7fa49665a050 in __sigaction+40',
  '#3  0x622340 in txn_ack+0',
  '#4  0x5eecd6 in _ZL12relay_statusP4cmsg+84',
  '#5  0x60f6ec in fiber_loop+36c',
];

const idleGoroutine = [
  '',
  'goroutine 2 gp=0xc000002380 m=nil [select]:',
  'main.(*Store).compact(0x0?)',
  '\t/app/store.go:62 +0xce fp=0xc00004efa8 sp=0xc00004ef88 pc=0x47b1ee',
  'created by main.open in goroutine 1',
  '\t/app/store.go:17 +0x3d',
];
const goSignal = (goroutines = 1) => [
  'SIGSEGV: segmentation violation',
  'PC=0x4a01e0 m=0 sigcode=1 addr=0x0',
  'signal arrived during cgo execution',
  '',
  'goroutine 1 gp=0xc0000021c0 m=0 mp=0x589120 [syscall]:',
  'runtime.cgocall(0x4a01e0, 0xc00005def0)',
  '\t/go/src/runtime/cgocall.go:167 +0x4b fp=0xc00005dec8 sp=0xc00005de90 pc=0x4795cb',
  'main._Cfunc_flush()',
  '\t_cgo_gotypes.go:56 +0x3a fp=0xc00005def0 sp=0xc00005dec8 pc=0x4a00ba',
  ...Array.from({ length: goroutines }, () => idleGoroutine).flat(),
  '',
  'rip    0x4a01e0',
  'rflags 0x10202',
  'cs     0x33',
  'fs     0x0',
  'gs     0x0',
];

it.each<[string, string, readonly string[], string]>([
  ["Go's report of a signal", 'code 2', goSignal(), 'code #: SIGSEGV in main._Cfunc_flush'],
  ['such a report with a thousand goroutines', 'code 2', goSignal(1000), 'code #: SIGSEGV in main._Cfunc_flush'],
  ["such a report of a child's signal", 'code 1', [...goSignal(), 'FATAL: no helper'], 'code #: FATAL: no helper'],
  ['the frames of libunwind', 'SIGABRT', libunwind, 'SIGABRT: SIGSEGV in txn_ack, called by relay_status'],
  [
    'the frames of backtrace_symbols, and advice after them',
    'code 2',
    [
      '12:00:01 UTC - db got signal 11 ;',
      '/usr/sbin/db(my_print_stacktrace(unsigned char const*, unsigned long)+0x41) [0x2173a41]',
      '/lib/x86_64-linux-gnu/libc.so.6(+0x3c050) [0x7f10a5c50050]',
      '/usr/sbin/db(Table::open(THD*) const+0x1a) [0x11d2f1a]',
      '/usr/sbin/db() [0x11d2f1b]',
      '/usr/sbin/db(dispatch+0x20)[0x11d3000]',
      '/lib/x86_64-linux-gnu/libc.so.6(+0x891c4) [0x7f10a5c9d1c4]',
      'Some pointers may be invalid and cause the dump to fail.',
    ],
    'code #: SIGSEGV in Table::open, called by dispatch',
  ],
  [
    'the frames of glog, without those of the abort',
    'SIGABRT',
    [
      '*** SIGABRT (@0x3e8) received by PID 7 ***',
      '    @     0x7f10a5c50050 (unknown)',
      '    @     0x7f10a5c9ee2c raise',
      '    @     0x7f10a5c3a472 abort',
      '    @           0x4f2a10 db::Log::Append()',
    ],
    'SIGABRT: SIGABRT in db::Log::Append',
  ],
  [
    'frames that don’t show where the handler ends',
    'SIGBUS',
    ['#0  0x1 in dump_backtrace+9', '#1  0x2 in map_page+1'],
    'SIGBUS: SIGBUS in map_page',
  ],
  ['frames without names', 'SIGSEGV', ['./db[0x401136]', './db[0x401150]'], 'SIGSEGV: SIGSEGV in an unnamed function'],
  ['no frames', 'SIGSEGV', [], 'SIGSEGV: no error was printed'],
  ['no frames, but a fatal error', 'SIGSEGV', ['FATAL the log is corrupt'], 'SIGSEGV: FATAL the log is corrupt'],
  [
    'a failed assertion',
    'SIGABRT',
    ["db: log.c:12: append: Assertion `n > 0' failed."],
    "SIGABRT: db: log.c:#: append: Assertion `n > #' failed.",
  ],
  ['frames, but no signal', 'code 1', ['#0  0x1 in report+9'], `code #: ${warning}`],
])('a crash after a harmless warning is named by %s', (_title, how, lines, expected) => {
  expect(failureOf(how, [warning, ...lines])?.failure).toBe(`crashes: db ended by itself with ${expected}`);
});

it('the reason has the signal and the functions, and a logged error gives no subclass', () => {
  expect(failureOf('SIGABRT', libunwind, 'no peer')).toMatchObject({
    failure: 'crashes: db ended by itself with SIGABRT: SIGSEGV in txn_ack, called by relay_status',
    reason: 'n1 crashed: db ended by itself with SIGABRT: SIGSEGV in txn_ack, called by relay_status',
  });
});

it.each([
  ['SIGABRT', libunwind, undefined, 'SIGABRT: this may fail as well'],
  ['SIGABRT', libunwind, 'no peer', 'SIGABRT: this may fail as well › no peer'],
  ['SIGSEGV', [warning], undefined, `SIGSEGV: ${warning}`],
  ['code 2', goSignal(), undefined, 'code 2: gs     #x#'],
])('a stored class of release 0.10.0 still matches: %s, case %#', (how, lines, loggedError, earlier) => {
  expect(
    isStoredAs(failureOf(how, lines, loggedError) ?? undefined, `crashes: db ended by itself with ${earlier}`),
  ).toBe(true);
});

it('the report has the printed frames', () => {
  const trace = libunwind.map((name) => ({ time: 0, node: 'n1', kind: 'log', name }));
  expect(printedStack(trace, 'n1', 0)).toEqual(libunwind.slice(5));
});

it.each([
  ['a handler in C', libunwind, true],
  ["Go's handler", goSignal(), true],
  ['no handler', [warning], false],
])('an exit with a code is abnormal only if a signal has caused it: %s', (_, lines, isAbnormal) => {
  expect(isAbnormalExit('code 2', lines.reduce(withLine, nothingPrinted))).toBe(isAbnormal);
});
