/*
 * Each case prints the results of its system calls, and the test compares the output on Linux with that in the
 * simulator. So a case prints nothing that differs between two runs on Linux, or between its versions and file systems.
 */
#pragma once
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static long show(const char *call, long result, int is_exact) {
  if (result == -1) printf("%s: %s\n", call, strerrorname_np(errno));
  else if (is_exact) printf("%s = %ld\n", call, result);
  else printf("%s: ok\n", call);
  return result;
}
/* In the simulator's list of calls, those between this mark and the next output are the ones whose result is compared. */
#define MARK syscall(SYS_close, -77)
/* Prints the result, or the error. */
#define SHOW(call) (MARK, show(#call, (long)(call), 1))
/* For results such as pids and addresses. */
#define OK(call) (MARK, show(#call, (long)(call), 0))
/* For calls that the C library makes in another way, or not at all. */
#define RAW(name, ...) (MARK, show(#name "(" #__VA_ARGS__ ")", syscall(SYS_##name, ##__VA_ARGS__), 1))
#define RAW_OK(name, ...) (MARK, show(#name "(" #__VA_ARGS__ ")", syscall(SYS_##name, ##__VA_ARGS__), 0))
/* Ends a case that this machine can't run. The simulator must run all. */
#define NEEDS(condition) if (!(condition)) puts("skipped: needs " #condition), _exit(0)
/* Runs the statements in a child, and prints its status. */
#define IN_CHILD(...)                               \
  do {                                              \
    int status, pid = fork();                       \
    if (pid == 0) { __VA_ARGS__; _exit(0); }        \
    waitpid(pid, &status, 0);                       \
    printf("child: %#x\n", status & ~0x80);         \
  } while (0)

static char buffer[1 << 17];

/* The events of a descriptor, now or as soon as one of `events` holds. */
static inline int events_of(int fd, int events, int ms) {
  struct pollfd one = {fd, events, 0};
  poll(&one, 1, ms);
  one.events = POLLIN | POLLOUT | POLLRDHUP;
  poll(&one, 1, 0);
  return one.revents;
}
#define NOW(fd) events_of(fd, 0, 0)
#define WHEN(fd, events) events_of(fd, events, -1)

static struct { const char *name; void (*run)(void); int is_compared; } cases[128];
static int case_count;
#define ADD_CASE(id, compared)                                      \
  static void id(void);                                             \
  __attribute__((constructor)) static void add_##id(void) {         \
    cases[case_count++] = (typeof(cases[0])){#id, id, compared};    \
  }                                                                 \
  static void id(void)
#define CASE(id) ADD_CASE(id, 1)
/* Runs only if it is named, and only in the simulator. */
#define SIMULATED_CASE(id) ADD_CASE(id, 0)

/* Each case has a process and a directory of its own. The arguments name the cases; without any, all run. */
int main(int count, char **arguments) {
  setvbuf(stdout, NULL, _IONBF, 0);
  umask(022);
  for (int i = 0; i < case_count; i++) {
    int is_named = count == 1 && cases[i].is_compared;
    for (int j = 1; j < count; j++) is_named |= strcmp(arguments[j], cases[i].name) == 0;
    if (!is_named) continue;
    printf("=== %s\n", cases[i].name);
    IN_CHILD(mkdir(cases[i].name, 0755), chdir(cases[i].name), cases[i].run());
  }
  return 0;
}
