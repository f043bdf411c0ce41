#include "check.h"
#include <linux/futex.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sched.h>
#include <semaphore.h>
#include <setjmp.h>
#include <spawn.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/sem.h>
#include <sys/shm.h>
#include <sys/signalfd.h>
#include <sys/time.h>
#include <sys/timerfd.h>

static volatile int caught, last_code;
static void count(int signal, siginfo_t *info, void *context) { caught++, last_code = info->si_code; }
static void handle(int signal, void (*handler)(int, siginfo_t *, void *), int flags) {
  sigaction(signal, &(struct sigaction){.sa_sigaction = handler, .sa_flags = SA_SIGINFO | flags}, NULL);
}
static sigset_t block(int signal) {
  sigset_t set;
  sigemptyset(&set), sigaddset(&set, signal), sigprocmask(SIG_BLOCK, &set, NULL);
  return set;
}
static void every_ms(int ms) { setitimer(ITIMER_REAL, &(struct itimerval){{0, 1000 * ms}, {0, 1000 * ms}}, NULL); }

CASE(exit_and_wait) {
  int status, pid;
  siginfo_t info;
  SHOW(wait(&status));
  IN_CHILD(_exit(259));
  IN_CHILD(abort());
  IN_CHILD(raise(SIGKILL));
  if ((pid = fork()) == 0) for (;;) pause();
  SHOW(waitpid(pid, &status, WNOHANG));
  kill(pid, SIGSTOP), OK(waitpid(pid, &status, WUNTRACED)), SHOW(status);
  kill(pid, SIGCONT), OK(waitpid(pid, &status, WCONTINUED)), SHOW(status);
  kill(pid, SIGTERM), SHOW(waitid(P_PID, pid, &info, WEXITED | WNOWAIT)), SHOW(info.si_code), SHOW(info.si_status);
  SHOW(kill(pid, 0)), OK(wait(NULL)), SHOW(kill(pid, 0)), SHOW(kill(getpid(), 65));
  IN_CHILD(SHOW(setsid() == getpid()), SHOW(setsid()), SHOW(getpgrp() == getpid()), SHOW(setpgid(0, 0)));
  signal(SIGCHLD, SIG_IGN);
  if (fork() == 0) _exit(0);
  SHOW(wait(&status));
}

CASE(exec) {
  int pid, status, fd = creat("script", 0755);
  dprintf(fd, "#!/bin/sh -e\necho $0 $1 $A; test -e /dev/fd/20; test ! -e /dev/fd/21; kill -USR1 $$; exit 3\n"), close(fd);
  dup2(1, 20), dup3(1, 21, O_CLOEXEC), signal(SIGUSR1, SIG_IGN);
  char *arguments[] = {"name", "first", NULL}, *variables[] = {"A=b", NULL};
  IN_CHILD(execve("./script", arguments, variables));
  posix_spawn(&pid, "./script", NULL, NULL, arguments, variables), waitpid(pid, &status, 0), SHOW(status);
  SHOW(posix_spawn(&pid, "./none", NULL, NULL, arguments, variables));
  close(creat("data", 0644)), SHOW(execve("data", arguments, variables)), SHOW(execve(".", arguments, variables));
  chmod("data", 0755), SHOW(execve("data", arguments, variables));
  if (vfork() == 0) caught = 7, _exit(0);
  SHOW(caught);
}

CASE(signal_masks) {
  sigset_t set = block(SIGUSR1), pending, none;
  siginfo_t info;
  sigemptyset(&none), handle(SIGUSR1, count, 0), handle(SIGRTMIN, count, 0), block(SIGRTMIN);
  raise(SIGUSR1), raise(SIGUSR1), sigpending(&pending), SHOW(sigismember(&pending, SIGUSR1)), SHOW(caught);
  SHOW(sigsuspend(&none)), SHOW(caught), SHOW(last_code), raise(SIGUSR1), SHOW(caught);
  SHOW(sigtimedwait(&set, &info, &(struct timespec){0})), SHOW(sigtimedwait(&set, &info, &(struct timespec){0, 1000}));
  raise(SIGRTMIN), sigqueue(getpid(), SIGRTMIN, (union sigval){5}), sigprocmask(SIG_SETMASK, &set, NULL), SHOW(caught);
  kill(getpid(), SIGUSR1), SHOW(ppoll(NULL, 0, NULL, &none)), SHOW(last_code);
  struct signalfd_siginfo record;
  int fd = signalfd(-1, &set, SFD_NONBLOCK);
  SHOW(read(fd, &record, sizeof record)), sigqueue(getpid(), SIGUSR1, (union sigval){9}), SHOW(NOW(fd));
  SHOW(read(fd, &record, sizeof record)), SHOW(record.ssi_signo), SHOW(record.ssi_int), SHOW(record.ssi_pid == getpid());
  SHOW(sigaction(SIGKILL, &(struct sigaction){.sa_handler = SIG_IGN}, NULL));
  handle(SIGUSR2, count, SA_RESETHAND), raise(SIGUSR2);
  IN_CHILD(raise(SIGUSR2));
}

static int ends[2];
static void feed(int signal, siginfo_t *info, void *context) { if (++caught == 3) write(ends[1], "x", 1); }
CASE(interrupted_calls) {
  struct timespec left;
  pipe(ends), handle(SIGALRM, count, 0), every_ms(2);
  SHOW(read(ends[0], buffer, 1)), SHOW(nanosleep(&(struct timespec){1000}, &left)), SHOW(left.tv_sec > 500), SHOW(pause());
  every_ms(0), caught = 0, handle(SIGALRM, feed, SA_RESTART), every_ms(2);
  SHOW(read(ends[0], buffer, 1)), SHOW(poll(NULL, 0, -1));
}

static sigjmp_buf recovery;
static void recover(int signal, siginfo_t *info, void *context) {
  stack_t stack;
  sigaltstack(NULL, &stack);
  printf("signal %d, code %d, on its own stack: %d\n", signal, info->si_code, stack.ss_flags);
  siglongjmp(recovery, 1);
}
static void clobber(int signal, siginfo_t *info, void *context) { __asm__ volatile("pxor %%xmm7, %%xmm7" ::: "xmm7"); }
CASE(faults) {
  sigaltstack(&(stack_t){buffer, 0, sizeof buffer}, NULL);
  handle(SIGSEGV, recover, SA_ONSTACK), handle(SIGILL, recover, 0), handle(SIGBUS, recover, 0);
  char *page = mmap(0, 4096, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (!sigsetjmp(recovery, 1)) *(volatile char *)8 = 1;
  if (!sigsetjmp(recovery, 1)) *(volatile char *)page = 1;
  if (!sigsetjmp(recovery, 1)) __builtin_trap();
  page = mmap(0, 4096, PROT_READ, MAP_SHARED, open("empty", O_CREAT | O_RDWR, 0666), 0);
  if (!sigsetjmp(recovery, 1)) caught = *(volatile char *)page;
  long number = SYS_kill, kept = 42;
  handle(SIGUSR1, clobber, 0);
  __asm__ volatile("movq %1, %%xmm7; syscall; movq %%xmm7, %1"
                   : "+a"(number), "+d"(kept) : "D"(getpid()), "S"(SIGUSR1) : "rcx", "r11", "xmm7");
  SHOW(kept);
}

CASE(timers) {
  struct timespec before, after;
  struct itimerspec setting = {{0, 0}, {0, 2000000}};
  clock_gettime(CLOCK_MONOTONIC, &before), usleep(3000), syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &after);
  SHOW((after.tv_sec - before.tv_sec) * 1000000000 + after.tv_nsec - before.tv_nsec >= 3000000);
  SHOW(nanosleep(&(struct timespec){0, -1}, NULL)), SHOW(clock_gettime(99, &after)), SHOW(clock_gettime(CLOCK_THREAD_CPUTIME_ID, &after));
  clock_gettime(CLOCK_REALTIME, &before), SHOW(clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &before, NULL));
  SHOW(alarm(1000)), SHOW(alarm(0) > 500);
  unsigned long expirations;
  int fd = timerfd_create(CLOCK_MONOTONIC, 0);
  SHOW(NOW(fd)), SHOW(timerfd_settime(fd, 0, &setting, NULL)), SHOW(read(fd, &expirations, 8)), SHOW(expirations);
  timer_t timer;
  siginfo_t info;
  sigset_t set = block(SIGUSR1);
  SHOW(timer_create(CLOCK_REALTIME, &(struct sigevent){.sigev_signo = SIGUSR1, .sigev_value.sival_int = 6}, &timer));
  timer_settime(timer, 0, &setting, NULL), SHOW(sigwaitinfo(&set, &info)), SHOW(info.si_code), SHOW(info.si_int);
  timer_gettime(timer, &setting), SHOW(setting.it_value.tv_nsec), SHOW(timer_delete(timer));
}

static pthread_mutex_t mutex;
static pthread_barrier_t barrier;
static __thread int own;
static void *add(void *none) {
  pthread_barrier_wait(&barrier);
  for (int i = 0; i < 50; i++) {
    pthread_mutex_lock(&mutex);
    int seen = caught;
    sched_yield(), caught = seen + 1, own++;
    pthread_mutex_unlock(&mutex);
  }
  return (void *)(long)own;
}
static void *hold(void *none) { return (void *)(long)pthread_mutex_lock(&mutex); }
static void *sleep_long(void *none) { return (void *)(long)pause(); }
static void *set_flag(void *none) { usleep(1000), last_code = 1; return NULL; }
CASE(threads) {
  pthread_t all[4];
  pthread_mutexattr_t kind;
  void *result;
  pthread_mutexattr_init(&kind), pthread_barrier_init(&barrier, NULL, 4);
  for (int protocol = PTHREAD_PRIO_NONE; protocol <= PTHREAD_PRIO_INHERIT; protocol++) {
    pthread_mutexattr_setprotocol(&kind, protocol), pthread_mutex_init(&mutex, &kind);
    for (int i = 0; i < 4; i++) pthread_create(all + i, NULL, add, NULL);
    for (int i = 0; i < 4; i++) pthread_join(all[i], &result), SHOW(result);
    SHOW(caught);
  }
  pthread_mutexattr_init(&kind), pthread_mutexattr_setrobust(&kind, PTHREAD_MUTEX_ROBUST), pthread_mutex_init(&mutex, &kind);
  pthread_create(all, NULL, hold, NULL), pthread_join(all[0], NULL), SHOW(pthread_mutex_lock(&mutex) == EOWNERDEAD);
  pthread_create(all, NULL, sleep_long, NULL), pthread_cancel(all[0]), pthread_join(all[0], &result), SHOW(result == PTHREAD_CANCELED);
  /* A spin loop without any system call. */
  pthread_create(all, NULL, set_flag, NULL);
  while (!last_code) {}
  int word = 1;
  SHOW(syscall(SYS_futex, &word, FUTEX_WAIT, 0, NULL)), SHOW(syscall(SYS_futex, &word, FUTEX_WAKE, 1));
  SHOW(syscall(SYS_futex, &word, FUTEX_WAIT, 1, &(struct timespec){0, 1000}));
  SHOW(syscall(SYS_futex, &word, FUTEX_WAKE_OP, 1, 1, &word, FUTEX_OP(FUTEX_OP_ADD, 4, FUTEX_OP_CMP_EQ, 1))), SHOW(word);
  SHOW(prctl(PR_SET_NAME, "a name that is too long")), prctl(PR_GET_NAME, buffer), puts(buffer);
  size_t size;
  pthread_attr_t attributes;
  SHOW(pthread_getattr_np(pthread_self(), &attributes)), pthread_attr_getstack(&attributes, &result, &size);
  SHOW((char *)&size > (char *)result && (char *)&size < (char *)result + size);
}

#define ANONYMOUS (MAP_PRIVATE | MAP_ANONYMOUS)
#define READ_WRITE (PROT_READ | PROT_WRITE)
CASE(mappings) {
  char *pages = mmap(0, 3 * 4096, READ_WRITE, ANONYMOUS, -1, 0);
  int zero = open("/dev/zero", O_RDONLY);
  SHOW(mmap(0, 0, READ_WRITE, ANONYMOUS, -1, 0)), SHOW(mmap(pages, 1, READ_WRITE, ANONYMOUS | MAP_FIXED_NOREPLACE, -1, 0));
  SHOW(mmap(0, 4096, READ_WRITE, MAP_SHARED_VALIDATE | MAP_SYNC, open("log", O_CREAT | O_RDWR, 0666), 0));
  SHOW(munmap(pages + 1, 1)), SHOW(munmap(pages + 4096, 1)), SHOW(mprotect(pages, 3 * 4096, PROT_READ | PROT_WRITE));
  SHOW(read(zero, pages + 4096, 1)), mprotect(pages, 4096, PROT_READ), SHOW(read(zero, pages, 1));
  pages[8192] = 5, SHOW(madvise(pages + 8192, 4096, MADV_DONTNEED)), SHOW(pages[8192]);
  mprotect(pages, 4096, READ_WRITE), pages[9] = 9, SHOW(mremap(pages, 4096, 1 << 20, 0));
  pages = mremap(pages, 4096, 1 << 20, MREMAP_MAYMOVE), SHOW(pages[9]), SHOW(pages[99999]);
  char *end = sbrk(10000);
  end[9999] = 1, SHOW((char *)sbrk(0) - end);
  IN_CHILD(pages[9] = 1);
  SHOW(pages[9]);
}

CASE(shared_memory) {
  sem_t *semaphore = mmap(0, 4096, READ_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  sem_init(semaphore, 1, 0);
  if (fork() == 0) usleep(1000), sem_post(semaphore), _exit(0);
  SHOW(sem_wait(semaphore)), wait(NULL);
  int fd = open("a", O_CREAT | O_RDWR, 0666);
  ftruncate(fd, 8192);
  char *shared = mmap(0, 8192, READ_WRITE, MAP_SHARED, fd, 0), *own = mmap(0, 4096, READ_WRITE, MAP_PRIVATE, fd, 4096);
  shared[4096] = 1, pread(fd, buffer, 1, 4096), SHOW(buffer[0]), pwrite(fd, "\2", 1, 1), SHOW(shared[1]);
  SHOW(own[0]), own[0] = 3, SHOW(shared[4096]), SHOW(msync(shared, 8192, MS_SYNC));
  SHOW(mmap(0, 1, READ_WRITE, MAP_SHARED, open("a", O_RDONLY), 0));
  struct shmid_ds state;
  int id = shmget(IPC_PRIVATE, 100, 0600);
  shared = shmat(id, NULL, 0), shmctl(id, IPC_STAT, &state), shmctl(id, IPC_RMID, NULL);
  IN_CHILD(shared[0] = 4);
  SHOW(shared[0]), SHOW(state.shm_segsz), SHOW(state.shm_nattch), SHOW(shmdt(shared));
}

CASE(limits) {
  struct rlimit limit = {30, 40};
  SHOW(setrlimit(RLIMIT_NOFILE, &limit)), SHOW(fcntl(1, F_DUPFD, 29)), SHOW(fcntl(1, F_DUPFD, 29)), SHOW(dup2(1, 30));
  limit.rlim_cur = 50, SHOW(setrlimit(RLIMIT_NOFILE, &limit)), getrlimit(RLIMIT_NOFILE, &limit), SHOW(limit.rlim_cur);
  SHOW(syscall(999));
}

static int recurse(int depth) {
  volatile char frame[1 << 16];
  frame[0] = 1;
  return depth == 0 ? 0 : recurse(depth - 1) + frame[0];
}
CASE(stack_limit) {
  struct rlimit limit;
  RAW(getrlimit, RLIMIT_STACK, &limit), RAW(getrlimit, 99, &limit), limit.rlim_cur = 32 << 20;
  RAW(setrlimit, RLIMIT_STACK, &limit), SHOW(recurse(300));
}

CASE(starting_processes) {
  int status, pid;
  if ((pid = (MARK, syscall(SYS_fork))) == 0) RAW(exit, 3);
  OK(waitpid(pid, &status, 0)), SHOW(status), SHOW(waitpid(-1, &status, 0x100));
  MARK;
  if (vfork() == 0) _exit(4);
  OK(wait(&status)), SHOW(status);
  IN_CHILD(RAW(exit_group, 5));
  char *arguments[] = {"sh", "-c", "exit 6", NULL};
  IN_CHILD(RAW(execveat, open("/bin/sh", O_PATH), "", arguments, NULL, AT_EMPTY_PATH));
  arguments[2] = memset(calloc(1, 200000), 'x', 199999), SHOW(execv("/bin/sh", arguments));
}

CASE(pidfds) {
  int pid, fd = -1;
  siginfo_t info;
  if ((pid = (MARK, syscall(SYS_clone, CLONE_PIDFD | SIGCHLD, 0L, &fd, 0L, 0L))) == 0) for (;;) pause();
  int other = RAW_OK(pidfd_open, pid, 0);
  SHOW(fcntl(fd, F_GETFD)), SHOW(NOW(fd)), RAW(pidfd_send_signal, other, SIGTERM, NULL, 0), SHOW(WHEN(fd, POLLIN) & POLLIN);
  SHOW(waitid(P_PIDFD, fd, &info, WEXITED)), SHOW(info.si_status), RAW(pidfd_send_signal, fd, 0, NULL, 0);
  RAW(pidfd_open, pid, 0), RAW(pidfd_send_signal, 1, 0, NULL, 0);
  RAW(pidfd_send_signal, open("/proc/self", O_DIRECTORY), 0, NULL, 0);
}

CASE(sending_signals) {
  sigset_t set, pending;
  siginfo_t info = {.si_code = SI_QUEUE};
  handle(SIGUSR1, count, 0), RAW(tkill, gettid(), SIGUSR1), SHOW(last_code), RAW(tgkill, getpid(), gettid(), SIGUSR1);
  RAW(tgkill, getppid(), gettid(), 0), RAW(rt_sigqueueinfo, getpid(), SIGUSR1, &info), SHOW(last_code);
  RAW(rt_tgsigqueueinfo, getpid(), gettid(), SIGUSR1, &info), SHOW(caught);
  set = block(SIGUSR1), SHOW(sigprocmask(9, &set, NULL)), RAW(rt_sigprocmask, SIG_BLOCK, &set, NULL, 4L), raise(SIGUSR1);
  SHOW(sigpending(&pending)), SHOW(sigismember(&pending, SIGUSR1));
  SHOW(NOW(RAW_OK(signalfd, -1, &set, 8L))), SHOW(signalfd(1, &set, 0)), SHOW(signalfd(-1, &set, 1));
  SHOW(sigaltstack(&(stack_t){buffer, 0, 100}, NULL)), SHOW(sigaltstack(&(stack_t){buffer, 9, sizeof buffer}, NULL));
}

CASE(clocks_and_intervals) {
  struct timeval now;
  struct itimerval interval = {{5, 0}, {1000, 0}};
  struct itimerspec setting = {{0, 1000}, {0, 1000}};
  long seconds = RAW_OK(time, NULL);
  RAW(gettimeofday, &now, NULL), SHOW(now.tv_sec - seconds < 1000), RAW(clock_getres, CLOCK_MONOTONIC, &setting.it_value);
  RAW(clock_getres, 99, NULL), RAW(nanosleep, &setting.it_interval, NULL), RAW(nanosleep, NULL, NULL);
  SHOW(setitimer(ITIMER_REAL, &interval, NULL)), SHOW(getitimer(ITIMER_REAL, &interval)), SHOW(interval.it_interval.tv_sec);
  SHOW(getitimer(9, &interval)), SHOW(timerfd_create(CLOCK_THREAD_CPUTIME_ID, 0)), SHOW(timerfd_create(CLOCK_MONOTONIC, 1));
  int fd = timerfd_create(CLOCK_REALTIME, 0);
  timerfd_settime(fd, 0, &(struct itimerspec){{7}, {1000}}, NULL), SHOW(timerfd_gettime(fd, &setting)), SHOW(setting.it_interval.tv_sec);
  timer_t timer;
  siginfo_t info;
  sigset_t set = block(SIGUSR1);
  timer_create(CLOCK_MONOTONIC, &(struct sigevent){.sigev_signo = SIGUSR1}, &timer), SHOW(timer_getoverrun(timer));
  SHOW(timer_settime(timer, 0, &(struct itimerspec){{0, 1000000}, {0, 1}}, NULL)), SHOW(timer_gettime(timer, &setting));
  WHEN(signalfd(-1, &set, 0), POLLIN), usleep(5000), sigwaitinfo(&set, &info), SHOW(info.si_overrun >= 3);
}

CASE(cpu_timers) {
  struct itimerval left = {{0, 0}, {500, 0}};
  handle(SIGPROF, count, 0), SHOW(setitimer(ITIMER_PROF, &left, NULL)), usleep(1000), getitimer(ITIMER_PROF, &left);
  SHOW(left.it_value.tv_sec >= 499), setitimer(ITIMER_PROF, &(struct itimerval){{0, 0}, {0, 1000}}, NULL);
  while (!caught) clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &(struct timespec){0});
  SHOW(last_code);
}

CASE(memory_hints) {
  char *pages = mmap(0, 2 * 4096, READ_WRITE, ANONYMOUS, -1, 0);
  unsigned char resident[2];
  pages[0] = 1, munmap(pages + 4096, 4096);
  SHOW(mincore(pages, 4096, resident)), SHOW(resident[0] & 1), SHOW(mincore(pages, 8192, resident)), SHOW(madvise(pages, 1, 6));
  SHOW(mlock(pages, 1)), RAW(mlock2, pages, 1L, 0), SHOW(munlock(pages, 1)), SHOW(munlock(pages + 4096, 1));
  SHOW(mlockall(0)), SHOW(munlockall()), SHOW(msync(pages, 1, MS_SYNC | MS_ASYNC)), SHOW(mprotect(pages, 1, 0x100));
  RAW_OK(membarrier, 0, 0, 0), SHOW(syscall(SYS_brk, 1L) == (long)sbrk(0));
  int id = OK(shmget(IPC_PRIVATE, 1, 0600));
  pages = (char *)OK(shmat(id, NULL, 0)), SHOW(shmctl(id, IPC_RMID, NULL)), shmdt(pages), SHOW(shmat(id, NULL, 0));
}

CASE(semaphores) {
  int id = OK(semget(IPC_PRIVATE, 2, 0600));
  unsigned short values[] = {1, 0};
  struct sembuf both[] = {{0, -1, IPC_NOWAIT}, {1, -1, IPC_NOWAIT}}, take = {1, -1}, give = {1, 1}, borrow = {0, -1, SEM_UNDO};
  SHOW(semctl(id, 0, SETALL, values)), RAW(semop, id, both, 2L), SHOW(semctl(id, 0, GETVAL)), SHOW(semctl(id, 2, GETVAL));
  SHOW(semtimedop(id, &take, 1, &(struct timespec){0, 1000})), SHOW(semctl(id, 1, SETVAL, 40000));
  IN_CHILD(semop(id, &borrow, 1), SHOW(semctl(id, 0, GETVAL)));
  SHOW(semctl(id, 0, GETVAL));
  if (fork() == 0) usleep(1000), _exit(semop(id, &give, 1));
  SHOW(semop(id, &take, 1)), SHOW(semctl(id, 1, GETPID) == getpid()), wait(NULL);
  SHOW(semctl(id, 0, IPC_RMID)), SHOW(semop(id, &give, 1));
}

CASE(coarse_clock) {
  struct timespec first, second;
  int repeats = 0;
  for (int i = 0; i < 100; i++) {
    clock_gettime(CLOCK_REALTIME_COARSE, &first), syscall(SYS_clock_gettime, CLOCK_REALTIME_COARSE, &second);
    repeats += first.tv_nsec == second.tv_nsec;
  }
  clock_getres(CLOCK_MONOTONIC_COARSE, &first), SHOW(repeats > 0), SHOW(first.tv_nsec >= 1000000);
}

static int futex_words[2];
static long private_futex(int word, int operation, int value, long moved, int target) {
  return syscall(SYS_futex, futex_words + word, operation | FUTEX_PRIVATE_FLAG, value, moved, futex_words + target);
}
static void *wait_on_futex(void *unused) { return private_futex(0, FUTEX_WAIT, 0, 0, 0), unused; }

/* The stub answers most of these calls, and the kernel the others. So each is made many times, without output between. */
CASE(calls_in_a_row) {
  int epoll = epoll_create1(0), event = eventfd(0, 0);
  struct epoll_event ready = {EPOLLIN};
  epoll_ctl(epoll, EPOLL_CTL_ADD, event, &ready);
  for (int round = 0; round < 20; round++) {
    pthread_t waiters[3];
    char results[32] = "", *next = results;
    for (int i = 0; i < 3; i++) pthread_create(waiters + i, NULL, wait_on_futex, NULL);
    /* On Linux, a thread that has only just begun to wait sometimes returns to its first word after a requeue. */
    usleep(2000);
    for (int moved = 0; moved < 3; sched_yield()) moved += private_futex(0, FUTEX_REQUEUE, 0, 3, 1);
    IN_CHILD(_exit(private_futex(1, FUTEX_WAKE, 9, 0, 0)));
    *next++ = '0' + private_futex(0, FUTEX_WAKE, 9, 0, 0);
    for (int most = 1; most <= 3; most++) *next++ = '0' + private_futex(1, FUTEX_WAKE, most, 0, 0);
    for (int i = 0; i < 6; i++) {
      if (i == 2) eventfd_write(event, 1);
      if (i == 4) eventfd_read(event, &(eventfd_t){0});
      *next++ = '0' + epoll_wait(epoll, &ready, 1, 0);
    }
    int file = open("digits", O_RDWR | O_CREAT, 0644);
    write(file, "0123", 4);
    for (int i = 3; i >= -1; i--) *next++ = '0' + lseek(file, i, SEEK_SET), read(file, next++, 1);
    close(file), *next++ = '0' + lseek(file, 0, SEEK_SET);
    for (int i = 0; i < 3; i++) pthread_join(waiters[i], NULL);
    puts(results);
  }
}
