/*
 * An empty address space into which Clew loads a Linux program. A seccomp filter turns each system call of that program
 * into SIGSYS, and the handler reports it to Clew over a pipe. All threads of the program share the one real thread: a
 * simulated thread is a slot of saved registers. For x86-64, without libc. stub.ts is the other side of the protocol.
 */
#define _GNU_SOURCE
#include <asm/prctl.h>
#include <cpuid.h>
#include <errno.h>
#include <linux/filter.h>
#include <linux/futex.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <signal.h>
#include <stddef.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <ucontext.h>

/* A test compares it with the hash of this file. */
__attribute__((used)) static const char source[] = "source " SOURCE;

enum { RUN = 1, SYSCALL, MAP_FILE_AT, FORK, MEMFD, FLUSH, STORE, PIN, OPEN_FILE, READ_FILE };
/* Reasons for a stop, besides the numbers of signals. */
enum { FAILED = -1, RUNAWAY = -2, POLLS_CLOCK = 100, STEPPED, SPINS, OUT_OF_MEMORY, SINGLE_STEP };
/* The flags of RUN. A single step is a debugger's: it leaves the count of `steps_left` as it would be without it. */
enum { HAS_RESULT = 1, IS_SINGLE_STEP = 2 };
struct command { long kind, data_bytes, args[8]; };
/* The data of RUN. `futexes` has the address that each thread waits on; their count is -1 if they are unknown. */
struct run { long answers_max, empty_epoll, seekable, drained, memory_max, futex_count, futexes[256]; };
struct call { long number, args[3]; };
struct stop {
  long reason, code, address, now_ns;
  greg_t registers[NGREG];
  struct iovec windows[2];
  long answer_count;
  struct call answers[6];
};
struct slot { greg_t registers[NGREG]; long fs_base, padding[8]; char xsave[16384 - 256]; };

#define SLOTS ((struct slot *)0x6e0000000000)
#define SLOTS_MAX 16384
#define TRAP_FLAG 0x100
#define SA_RESTORER 0x04000000
#define CLOCK_READ_NS 50
#define COARSE_NS 4000000
#define CLOCK_READS_MAX 200
#define UNLOCKS_MAX 32768
#define STACK_WINDOW 512
#define BUFFER_WINDOW 3072
#define TICK_US 10000
#define MEMORY_TICK_US 50000
#define TICKS_MAX 3000
#define PAUSE_TICKS 9
#define CYCLE_MAX 500
#define PROBE_STEPS (3 * CYCLE_MAX)

/* The only `syscall` instruction that reaches the real kernel. */
long gate(long, long, long, long, long, long, long number);
void after_gate(void), restorer(void);
__asm__(".globl _start\n_start: mov 16(%rsp), %rdi\n and $-16, %rsp\n call start\n"
        "restorer: mov $15, %eax\n jmp 1f\n"
        "gate: mov %rcx, %r10\n mov 8(%rsp), %rax\n1: syscall\nafter_gate: ret\n");
#define GATE(n, a, b, c, d, e, f, ...) gate((long)(a), (long)(b), (long)(c), (long)(d), (long)(e), (long)(f), n)
#define real(...) GATE(__VA_ARGS__, 0, 0, 0, 0, 0, 0)

static int commands, stops, clews_ends[2], is_root = 1, file = -1;
static long root_pid, current, pid, tid, now_ns, wall_offset_us, clock_reads, steps_left, stop_count, is_single_step;
__attribute__((used)) static volatile long unlocks_left, unlock_target;
static struct stop stop;
static struct run run;

static void copy(void *to, const void *from, long bytes) {
  __asm__ volatile("rep movsb" : "+D"(to), "+S"(from), "+c"(bytes) : : "memory");
}

/* The protocol. */

/* The memory outside the stack that Clew will most likely read for this call. A wrong guess only costs time. */
static struct iovec buffer_of(const greg_t *registers) {
  unsigned long first = registers[REG_RDI], second = registers[REG_RSI], length = registers[REG_RDX];
  switch (registers[REG_RAX]) {
  case SYS_futex: return (struct iovec){(void *)first, 4};
  case SYS_rt_sigprocmask: return (struct iovec){(void *)second, second ? 8 : 0};
  case SYS_openat: case SYS_newfstatat: length = 4096 - second % 4096 < 256 ? 4096 - second % 4096 : 256; break;
  case SYS_write: case SYS_pwrite64: case SYS_sendto: break;
  default: length = 0;
  }
  return (struct iovec){(void *)second, length <= BUFFER_WINDOW ? length : 0};
}
static void report(long reason, long code, long address, const greg_t *registers) {
  stop.reason = reason, stop.code = code, stop.address = address, stop.now_ns = now_ns;
  if (registers) {
    copy(stop.registers, registers, sizeof stop.registers);
    stop.windows[0] = (struct iovec){(void *)registers[REG_RSP], STACK_WINDOW};
    stop.windows[1] = buffer_of(registers);
    /* A pipe takes up to a page at once, or nothing if an address is bad. */
    struct iovec parts[] = {{&stop, sizeof stop}, stop.windows[0], stop.windows[1]};
    if (reason == SIGSYS && real(SYS_writev, stops, parts, 3) > 0) return;
  }
  if (real(SYS_write, stops, &stop, sizeof stop) < 0 || reason < 0) real(SYS_exit_group, 1);
}
static long checked(long result, long number) {
  if (result < 0 && result > -4096) report(FAILED, result, number, 0);
  return result;
}
/* The next bytes from Clew. The process ends when Clew closes the pipe. */
static char *receive(long bytes) {
  static char buffer[1 << 15];
  static long filled, used;
  if (filled - used < bytes) {
    copy(buffer, buffer + used, filled - used);
    for (filled -= used, used = 0; filled < bytes;) {
      long count = real(SYS_read, commands, buffer + filled, sizeof buffer - filled);
      if (count <= 0) real(SYS_exit_group, 0);
      filled += count;
    }
    /* Clew has opened its own copies by now. */
    for (int i = 0; i < 2; i++) if (clews_ends[i]) real(SYS_close, clews_ends[i]), clews_ends[i] = 0;
  }
  used += bytes;
  return buffer + used - bytes;
}
static void make_pipes(int *ends) {
  checked(real(SYS_pipe2, ends), SYS_pipe2), checked(real(SYS_pipe2, ends + 2), SYS_pipe2);
}
static void use_pipes(const int *ends) {
  commands = ends[0], clews_ends[0] = ends[1], clews_ends[1] = ends[2], stops = ends[3];
}
static void die_with(long parent) {
  real(SYS_prctl, PR_SET_PDEATHSIG, SIGKILL);
  if (real(SYS_getppid, 0) != parent) real(SYS_exit_group, 0);
}
/* Every copy is a child of the root, which is a child of Clew. So none outlives Clew. */
static void fork_stub(void) {
  int ends[4];
  make_pipes(ends);
  long child = checked(real(SYS_clone, SIGCHLD | (is_root ? 0 : CLONE_PARENT)), SYS_clone);
  if (child != 0) {
    for (int i = 0; i < 4; i++) real(SYS_close, ends[i]);
    report(child, ends[1], ends[2], 0);
    return;
  }
  is_root = 0;
  die_with(root_pid);
  real(SYS_close, commands), real(SYS_close, stops);
  use_pipes(ends);
  struct itimerval ticks = {{0, TICK_US}, {0, TICK_US}};
  real(SYS_setitimer, ITIMER_VIRTUAL, &ticks);
  /* Unlike the first timer, this one also runs during page faults. */
  struct itimerval memory_ticks = {{0, MEMORY_TICK_US}, {0, MEMORY_TICK_US}};
  real(SYS_setitimer, ITIMER_PROF, &memory_ticks);
}

/* Waiting, unlike ignoring SIGCHLD, adds the CPU time of the copies to the root's, where benchmarks read it. */
static void reap(void) {
  while (real(SYS_wait4, -1, 0, WNOHANG) > 0) {}
}

/* See affinity.ts. A failure only costs time. */
static void pin(long thread, int core) {
  enum { ANY = -1, ROOTS = -2, WORDS = 128 };
  unsigned long mask[WORDS];
  if (core == ROOTS && real(SYS_getcpu, &core) < 0) core = ANY;
  for (int i = 0; i < WORDS; i++) mask[i] = core != ANY && core / 64 == i ? 1ul << core % 64 : 0;
  if (core == ANY) real(SYS_sched_getaffinity, 0, sizeof mask, mask);
  real(SYS_sched_setaffinity, thread, sizeof mask, mask);
  report(0, core, 0, 0);
}

/* Clew has already counted these bytes as read, so a file that has shrunk is an error. */
static void read_file(long address, long length, long offset) {
  for (long done = 0; done < length;)
    done += checked(real(SYS_pread64, file, address + done, length - done, offset + done) ?: -ENODATA, SYS_pread64);
}

/* Saves the thread, reports its stop, and executes commands until Clew names the thread that runs next. */
static void serve(int reason, const siginfo_t *info, ucontext_t *context) {
  greg_t *registers = context->uc_mcontext.gregs;
  char *xsave = (char *)context->uc_mcontext.fpregs;
  long xsave_bytes = *(unsigned *)(xsave + 468);
  struct slot *slot = SLOTS + current;
  /* Clew reads the slot as soon as it has the report. */
  copy(slot->registers, registers, sizeof slot->registers);
  copy(slot->xsave, xsave, xsave_bytes);
  __asm__ volatile("rdfsbase %0" : "=r"(slot->fs_base) : : "memory");
  report(reason, info->si_code, (long)info->si_addr, registers);
  struct command command;
  long *args = command.args;
  for (;;) {
    copy(&command, receive(sizeof command), sizeof command);
    const char *data = receive(command.data_bytes);
    if (command.kind == RUN) {
      if (args[5] >= 0) copy(&run, data, command.data_bytes), stop.answer_count = 0;
      break;
    }
    if (command.kind == STORE) copy((void *)args[0], data, command.data_bytes);
    /* Linux may have been built without huge pages. */
    else if (command.kind == SYSCALL && args[0] == SYS_madvise && args[3] == MADV_HUGEPAGE)
      real(SYS_madvise, args[1], args[2], args[3]);
    else if (command.kind == SYSCALL)
      checked(real(args[0], args[1], args[2], args[3], args[4], args[5], args[6]), args[0]);
    else if (command.kind == FORK) fork_stub();
    else if (command.kind == OPEN_FILE) real(SYS_close, file), file = checked(real(SYS_open, data), SYS_open);
    else if (command.kind == READ_FILE) read_file(args[0], args[1], args[2]);
    else if (command.kind == PIN) pin(args[0], args[1]);
    else if (command.kind == MEMFD) report(0, checked(real(SYS_memfd_create, "clew"), SYS_memfd_create), 0, 0);
    else if (command.kind == FLUSH) report(0, xsave_bytes, 0, 0);
    else {
      long fd = checked(real(SYS_open, data, args[5]), SYS_open);
      checked(real(SYS_mmap, args[0], args[1], args[2], args[3], fd, args[4]), SYS_mmap);
      real(SYS_close, fd);
    }
  }
  slot = SLOTS + (current = args[0]);
  copy(registers, slot->registers, sizeof slot->registers);
  copy(xsave, slot->xsave, xsave_bytes);
  __asm__ volatile("wrfsbase %0" : : "r"(slot->fs_base));
  if (args[1] & HAS_RESULT) registers[REG_RAX] = args[2];
  is_single_step = args[1] & IS_SINGLE_STEP;
  now_ns = args[3], wall_offset_us = args[4], pid = args[6], tid = args[7];
  /* A breakpoint must not change where the thread stops next. */
  if (args[5] >= 0) steps_left = args[5], clock_reads = 0, unlocks_left = UNLOCKS_MAX;
  if (steps_left > 0 || is_single_step) registers[REG_EFL] |= TRAP_FLAG;
}

/*
 * The functions of the vDSO. They run as part of the program, so their own system calls go to Clew, and their instructions
 * count towards a preemption. Stored runs replay only while they compile to the same instructions.
 */

static long simulated(long number, long first, void *second) {
  __asm__ volatile("syscall" : "+a"(number) : "D"(first), "S"(second) : "rcx", "r11", "memory");
  return number;
}
static long read_clock(int is_wall) {
  /* A thread that polls the clock must let time pass. */
  if (++clock_reads > CLOCK_READS_MAX) simulated(SYS_sched_yield, 0, 0);
  now_ns += CLOCK_READ_NS;
  return is_wall ? now_ns + wall_offset_us * 1000 : now_ns;
}
static long vdso_clock_gettime(unsigned clock, long *time) {
  if (clock > 7 || clock == 2 || clock == 3) return simulated(SYS_clock_gettime, (int)clock, time);
  long ns = read_clock(clock == 0 || clock == 5);
  if (clock == 5 || clock == 6) ns -= ns % COARSE_NS;
  time[0] = ns / 1000000000, time[1] = ns % 1000000000;
  return 0;
}
static long vdso_gettimeofday(long *time, long *zone) {
  long ns = read_clock(1);
  if (time) time[0] = ns / 1000000000, time[1] = ns % 1000000000 / 1000;
  if (zone) *zone = 0;
  return 0;
}
static long vdso_time(long *time) {
  long seconds = read_clock(1) / 1000000000;
  if (time) *time = seconds;
  return seconds;
}

/* Stands in for `pthread_mutex_unlock`: see mutex-polling.ts. It yields after the mutex is free, so others can take it. */
void counted_unlock(void), last_unlock(void);
__asm__(".pushsection .text.counted_unlock\ncounted_unlock: decq unlocks_left(%rip)\n js last_unlock\n jmp *unlock_target(%rip)\n"
        "last_unlock: push %rdi\n call *unlock_target(%rip)\n mov %rax, (%rsp)\n"
        " mov $24, %eax\n syscall\n pop %rax\n ret\n.popsection\n");
static int is_counting_unlock(const greg_t *registers) {
  return registers[REG_RIP] >= (long)counted_unlock && registers[REG_RIP] < (long)last_unlock;
}

/* The resident memory of this process, without the pages of files. See memory-watch.ts. */
static long private_bytes(void) {
  enum { SIZE, RESIDENT, SHARED, FIELDS };
  char text[64];
  long pages[FIELDS] = {0}, fd = real(SYS_open, "/proc/self/statm"), length = real(SYS_read, fd, text, sizeof text);
  real(SYS_close, fd);
  for (int i = 0, field = SIZE; i < length && field < FIELDS; i++) {
    if (text[i] == ' ') field++;
    else pages[field] = 10 * pages[field] + text[i] - '0';
  }
  return 4096 * (pages[RESIDENT] - pages[SHARED]);
}

/* Instructions whose results differ between runs. */

static unsigned cpuid_table[2][64][32][4];
/* The masks have a bit for each leaf that depends on ecx. */
static int has_subleaves(unsigned leaf) {
  return (leaf >> 31 ? 0x4120000000ul : 0x19e995a890ul) >> (leaf & 63) & 1;
}
/* Hides the number of the core, and the features that can't be repeated. Not all processors can trap `cpuid`. */
static void trap_cpuid(void) {
  for (unsigned range = 0; range < 2; range++)
    for (unsigned i = 0, last = __get_cpuid_max(range << 31, 0) & 0xffff; i <= last && i < 64; i++)
      for (unsigned sub = 0; sub < (has_subleaves(range << 31 | i) ? 32 : 1); sub++) {
        unsigned *out = cpuid_table[range][i][sub];
        __cpuid_count(range << 31 | i, sub, out[0], out[1], out[2], out[3]);
        if (range == 0 && (i == 0xb || i == 0x1f)) out[3] = 0;
        if (range == 1 && (i == 0x1e || i == 0x26)) out[0] = out[1] = out[2] = out[3] = 0;
      }
  unsigned *basic = cpuid_table[0][1][0], *extended = cpuid_table[0][7][0];
  basic[1] &= 0xffffff, basic[2] &= ~(bit_RDRND | 1u << 31);
  extended[1] &= ~(bit_RDSEED | bit_RTM | bit_HLE), extended[2] &= ~(bit_RDPID | bit_WAITPKG);
  real(SYS_arch_prctl, ARCH_SET_CPUID, 0);
}
/* Executes `cpuid`, `rdtsc` or `rdtscp` for the program. Returns 0 for any other instruction. */
static int emulate(greg_t *registers) {
  const unsigned char *code = (void *)registers[REG_RIP];
  if (code[0] != 0x0f) return 0;
  if (code[1] == 0xa2) {
    unsigned leaf = registers[REG_RAX], sub = has_subleaves(leaf) ? registers[REG_RCX] : 0;
    const unsigned *out = (leaf & 0x7fffffff) < 64 && sub < 32 ? cpuid_table[leaf >> 31][leaf & 63][sub] : 0;
    static const int targets[] = {REG_RAX, REG_RBX, REG_RCX, REG_RDX};
    for (int i = 0; i < 4; i++) registers[targets[i]] = out ? out[i] : 0;
  } else if (code[1] == 0x31 || (code[1] == 1 && code[2] == 0xf9)) {
    now_ns += CLOCK_READ_NS, clock_reads++;
    registers[REG_RAX] = (unsigned)now_ns, registers[REG_RDX] = now_ns >> 32;
    if (code[1] == 1) registers[REG_RCX] = 0, registers[REG_RIP]++;
  } else return 0;
  registers[REG_RIP] += 2;
  return 1;
}

/*
 * Spin loops. A thread that makes no system call for a tick is single-stepped. If its registers go through one cycle
 * three times, it is waiting for another thread. It then stops in the state of the cycle with the smallest hash, which
 * does not depend on when the tick came. One repeated state proves nothing: a loop may keep its counter in memory.
 * A loop that counts its rounds never repeats a state. If it has the instruction `pause` and lasts much longer than any
 * bounded spin, it stops there. Its count is then not exact, which matters only if the program uses it.
 */
static struct { long left, stops_at_tick, ticks; unsigned long states[2 * PROBE_STEPS], smallest; } probe;
static unsigned long hash_of(const ucontext_t *context) {
  const greg_t *registers = context->uc_mcontext.gregs;
  const long *xmm = (const long *)context->uc_mcontext.fpregs->_xmm;
  unsigned long hash = registers[REG_EFL] & 0x8d5;
  for (int i = 0; i < REG_EFL + 32; i++)
    hash = (hash ^ hash >> 29 ^ (i < REG_EFL ? registers[i] : xmm[i - REG_EFL])) * 0x9e3779b97f4a7c15;
  return hash;
}
static int is_cyclic(int count) {
  for (int period = 1; period <= CYCLE_MAX && period < count; period++) {
    int i = period;
    while (i < count && probe.states[i] == probe.states[i - period]) i++;
    if (i == count) return 1;
  }
  return 0;
}
static int is_spinning(const ucontext_t *context) {
  const unsigned char *code = (void *)context->uc_mcontext.gregs[REG_RIP];
  if (probe.ticks >= PAUSE_TICKS && code[0] == 0xf3 && code[1] == 0x90) return 1;
  long step = 2 * PROBE_STEPS - probe.left--;
  unsigned long state = probe.states[step] = hash_of(context);
  if (step == 0 || (step < PROBE_STEPS && state < probe.smallest)) probe.smallest = state;
  if ((step == CYCLE_MAX || step == PROBE_STEPS - 1) && !is_cyclic(step + 1)) probe.left = 0;
  return step >= PROBE_STEPS && state == probe.smallest;
}
static void on_tick(greg_t *registers) {
  probe.ticks = probe.stops_at_tick == stop_count ? probe.ticks + 1 : 0;
  probe.stops_at_tick = stop_count;
  if (probe.ticks > TICKS_MAX) report(RUNAWAY, 0, registers[REG_RIP], 0);
  if (probe.ticks % 8 != 1 || steps_left > 0 || probe.left > 0) return;
  probe.left = 2 * PROBE_STEPS;
  registers[REG_EFL] |= TRAP_FLAG;
}

/*
 * Calls that need no round trip. Nothing else happens on the machine while a thread runs, so Clew can say beforehand what
 * they depend on, and make them afterwards.
 */

enum { UNKNOWN = -4096 };
static long wake_futex(long address, int most) {
  if (run.futex_count < 0 || address <= 0 || address % 4 != 0) return UNKNOWN;
  long count = 0;
  for (long i = 0; i < run.futex_count; i++) count += run.futexes[i] == address;
  /* Only Clew knows which of them came first. */
  if (count > most) return UNKNOWN;
  for (long i = 0; i < run.futex_count; i++) if (run.futexes[i] == address) run.futexes[i] = 0;
  return count;
}
static long answer(const greg_t *registers) {
  long number = registers[REG_RAX], first = registers[REG_RDI], second = registers[REG_RSI], result = UNKNOWN;
  int third = registers[REG_RDX];
  if (pid == 0) return UNKNOWN;
  /* Allocators and loggers ask for these all the time. A loop that does nothing else still comes to Clew. */
  if (number == SYS_getpid || number == SYS_gettid)
    return ++clock_reads > CLOCK_READS_MAX ? UNKNOWN : number == SYS_getpid ? pid : tid;
  if (stop.answer_count >= run.answers_max) return UNKNOWN;
  if (number == SYS_futex && second == FUTEX_WAKE_PRIVATE) result = wake_futex(first, third);
  int is_epoll = number == SYS_epoll_wait || (number == SYS_epoll_pwait && registers[REG_R8] == 0);
  if (is_epoll && first >= 0 && first == run.empty_epoll && third > 0 && (int)registers[REG_R10] == 0) result = 0;
  /* A JVM seeks before each read of an archive. */
  if (number == SYS_lseek && first >= 0 && first == run.seekable && third == 0 && second >> 31 == 0) result = second;
  if (number == SYS_read && first >= 0 && first == run.drained && third > 0 && third == registers[REG_RDX]) result = -EAGAIN;
  if (result != UNKNOWN) stop.answers[stop.answer_count++] = (struct call){number, {first, second, third}};
  return result;
}

static void on_signal(int reason, siginfo_t *info, ucontext_t *context) {
  greg_t *registers = context->uc_mcontext.gregs;
  if (reason == SIGVTALRM) {
    on_tick(registers);
    return;
  }
  if (reason == SIGPROF) {
    if (private_bytes() <= run.memory_max) return;
    reason = OUT_OF_MEMORY;
  }
  if (reason == SIGTRAP && info->si_code == TRAP_TRACE) {
    /* These are not the program's instructions. A loop that gets here will yield, and a probe must not race with that. */
    if (is_counting_unlock(registers)) {
      probe.left = 0;
      return;
    }
    if (steps_left > 0 && --steps_left == 0) reason = STEPPED;
    else if (is_single_step) reason = SINGLE_STEP;
    else if (steps_left > 0) return;
    else if (probe.left > 0 && is_spinning(context)) reason = SPINS;
    else {
      if (probe.left <= 0) registers[REG_EFL] &= ~TRAP_FLAG;
      return;
    }
  }
  if (reason == SIGSEGV && info->si_code == SI_KERNEL && emulate(registers)) {
    if (clock_reads > CLOCK_READS_MAX) reason = POLLS_CLOCK;
    else if (is_single_step) reason = SINGLE_STEP;
    else return;
  }
  long result = reason == SIGSYS ? answer(registers) : UNKNOWN;
  if (result != UNKNOWN) {
    registers[REG_RAX] = result;
    registers[REG_R11] = registers[REG_EFL] & ~TRAP_FLAG;
    probe.left = 0;
    if (!is_single_step) return;
    reason = SINGLE_STEP;
  }
  /* The program must not see whether it was being probed. */
  stop_count++, probe.left = 0;
  registers[REG_EFL] &= ~TRAP_FLAG;
  if (reason == SIGSYS) registers[REG_R11] = registers[REG_EFL];
  if (reason != SIGSEGV && reason != SIGBUS) registers[REG_CR2] = 0;
  if (reason == SIGSYS || reason >= POLLS_CLOCK) registers[REG_ERR] = registers[REG_TRAPNO] = 0;
  serve(reason, info, context);
}

/* Even the gate lets through only what the stub needs: no sockets, and no way to start a program. */
static long install_filter(void) {
#define LOAD(field, plus) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field) + plus)
#define TRAP BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRAP)
#define REQUIRE(value) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, 1, 0), TRAP
#define ALLOW(name) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_##name, 0, 1), BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)
  unsigned long at = (unsigned long)after_gate;
  struct sock_filter rules[] = {
      LOAD(instruction_pointer, 0), REQUIRE((unsigned)at), LOAD(instruction_pointer, 4), REQUIRE(at >> 32), LOAD(nr, 0),
      ALLOW(read), ALLOW(writev), ALLOW(rt_sigreturn), ALLOW(write), ALLOW(mmap), ALLOW(munmap), ALLOW(mprotect),
      ALLOW(madvise), ALLOW(open), ALLOW(close), ALLOW(pipe2), ALLOW(clone), ALLOW(prctl), ALLOW(getppid),
      ALLOW(setitimer), ALLOW(memfd_create), ALLOW(wait4), ALLOW(exit_group), ALLOW(getcpu),
      ALLOW(sched_getaffinity), ALLOW(sched_setaffinity), ALLOW(pread64),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_KILL_PROCESS),
  };
  struct sock_fprog filter = {sizeof rules / sizeof *rules, rules};
  real(SYS_prctl, PR_SET_NO_NEW_PRIVS, 1);
  return real(SYS_seccomp, SECCOMP_SET_MODE_FILTER, 0, &filter);
}

/* The only argument is Clew's pid. With 0, the exit code tells whether this machine has the traps: linux-support.ts. */
void start(const char *argument) {
  long clew = 0;
  while (*argument) clew = 10 * clew + *argument++ - '0';
  if (clew == 0) real(SYS_exit_group, install_filter() < 0 ? 2 : real(SYS_prctl, PR_SET_TSC, PR_TSC_SIGSEGV) < 0 ? 3 : 0);
  die_with(clew);
  root_pid = real(SYS_getpid, 0);
  /* Ctrl-C must reach only Clew. A session of its own would be scheduled apart from Clew, which is slow. */
  real(SYS_setpgid, 0, 0);
  /* Clew expects the pipes at descriptors 3 to 6. */
  for (int fd = 3; fd < 7; fd++) real(SYS_close, fd);
  int ends[4];
  make_pipes(ends), use_pipes(ends);
  long flags = MAP_FIXED | MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE;
  checked(real(SYS_mmap, SLOTS, SLOTS_MAX * sizeof *SLOTS, PROT_READ | PROT_WRITE, flags, -1), SYS_mmap);
  static char handler_stack[1 << 16];
  stack_t stack = {handler_stack, 0, sizeof handler_stack};
  real(SYS_sigaltstack, &stack);
  long action[4] = {(long)on_signal, SA_SIGINFO | SA_ONSTACK | SA_RESTORER, (long)restorer, ~(1 << (SIGCHLD - 1))};
  long on_child[4] = {(long)reap, SA_RESTART | SA_ONSTACK | SA_RESTORER, (long)restorer, -1}, zeros[2] = {0};
  static const int signals[] = {SIGSYS, SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP, SIGVTALRM, SIGPROF};
  for (int i = 0; i < 8; i++) real(SYS_rt_sigaction, signals[i], action, 0, 8);
  real(SYS_rt_sigaction, SIGCHLD, on_child, 0, 8);
  real(SYS_rt_sigprocmask, SIG_SETMASK, zeros, 0, 8);
  real(SYS_setrlimit, RLIMIT_CORE, zeros);
  checked(real(SYS_prctl, PR_SET_TSC, PR_TSC_SIGSEGV), SYS_prctl);
  trap_cpuid();
  checked(install_filter(), SYS_seccomp);
  /* The first stop tells Clew where the functions of the vDSO are, and the counted unlock. */
  register long wrapper __asm__("r8") = (long)counted_unlock, target __asm__("r9") = (long)&unlock_target;
  long number = SYS_getpid;
  __asm__ volatile("syscall" : "+a"(number)
                   : "D"(vdso_clock_gettime), "S"(vdso_gettimeofday), "d"(vdso_time), "r"(wrapper), "r"(target)
                   : "rcx", "r11", "memory");
}
