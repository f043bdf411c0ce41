#include "check.h"
#include <grp.h>
#include <linux/capability.h>
#include <sched.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/sysinfo.h>
#include <sys/times.h>
#include <sys/utsname.h>

/* The simulator answers the first of these calls in another way than the later ones. */
static int is_constant(long number) {
  long first = syscall(number), count = 1;
  while (count < 300 && syscall(number) == first) count++;
  return count == 300;
}
CASE(own_ids) {
  SHOW(is_constant(SYS_getpid)), SHOW(is_constant(SYS_gettid));
  uid_t real, effective, saved;
  SHOW(getresuid(&real, &effective, &saved)), SHOW(getuid() == real), SHOW(geteuid() == effective), SHOW(setuid(-1));
  SHOW(getresgid(&real, &effective, &saved)), SHOW(getgid() == real), SHOW(getegid() == effective), SHOW(getgroups(-1, NULL));
  SHOW(gettid() == getpid()), SHOW(getpgid(0) == getpgrp()), SHOW(getsid(0) == getsid(getppid())), SHOW(getsid(1 << 30));
  struct __user_cap_header_struct header = {0};
  RAW(capget, &header, NULL), SHOW(header.version), RAW(capget, &header, buffer);
}

static int can_change_user(void) {
  int status, pid = fork();
  if (pid == 0) _exit(setgroups(0, NULL) || setgid(1001) || chown(".", 0, 1001) || setuid(1002));
  return waitpid(pid, &status, 0) == pid && status == 0;
}
static void show_ids(void) {
  uid_t ids[6];
  getresuid(ids, ids + 1, ids + 2), getresgid(ids + 3, ids + 4, ids + 5);
  printf("users %d %d %d, groups %d %d %d\n", ids[0], ids[1], ids[2], ids[3], ids[4], ids[5]);
}
CASE(changing_users) {
  NEEDS(can_change_user());
  gid_t groups[] = {1007, 1005};
  SHOW(setgroups(2, groups)), SHOW(getgroups(1, groups)), SHOW(getgroups(2, groups)), SHOW(groups[0]);
  SHOW(setgid(1001)), SHOW(setregid(-1, 1002)), show_ids(), SHOW(setresgid(1003, -1, 1004)), show_ids();
  SHOW(setreuid(-1, 1001)), show_ids(), SHOW(setgroups(0, NULL)), SHOW(setgid(7)), SHOW(setuid(0)), show_ids();
  SHOW(setresuid(1001, 1002, 1003)), SHOW(setreuid(1003, -1)), SHOW(setreuid(1002, -1)), show_ids(), SHOW(setuid(0));
}

CASE(permissions) {
  NEEDS(can_change_user());
  struct stat s;
  mkdir("closed", 0700), mkdir("sticky", 0777), chmod("sticky", 01777), close(creat("closed/a", 0644));
  close(creat("sticky/other", 0644)), chown("sticky/other", 1002, 1002), setgroups(0, NULL), setgid(1001), setreuid(0, 1001);
  SHOW(stat("closed/a", &s)), SHOW(mkdir("new", 0777)), SHOW(open("sticky/other", O_WRONLY)), SHOW(unlink("sticky/other"));
  SHOW(access("sticky/other", W_OK)), RAW(faccessat2, AT_FDCWD, "sticky/other", W_OK, AT_EACCESS);
  SHOW(chmod("sticky/other", 0)), SHOW(chown("sticky/other", 1001, -1)), SHOW(utimensat(AT_FDCWD, "sticky/other", NULL, 0));
  SHOW(open("sticky/other", O_RDONLY | O_TRUNC)), OK(creat("sticky/own", 0)), SHOW(chown("sticky/own", -1, 1002));
  symlink("x", "sticky/link"), lstat("sticky/link", &s), SHOW(s.st_uid), SHOW(unlink("sticky/own"));
  setreuid(1001, 1001), SHOW(kill(getppid(), 0));
}

CASE(scheduling) {
  cpu_set_t set, none = {0};
  struct sched_param parameter = {0};
  unsigned processor = -1;
  SHOW(sched_getaffinity(0, sizeof set, &set)), RAW(getcpu, &processor, NULL, NULL), SHOW(CPU_ISSET(processor, &set));
  SHOW(sched_setaffinity(0, sizeof none, &none)), CPU_SET(processor, &none), SHOW(sched_setaffinity(0, sizeof none, &none));
  sched_getaffinity(0, sizeof set, &set), SHOW(CPU_COUNT(&set)), SHOW(sched_yield());
  SHOW(sched_setscheduler(0, SCHED_BATCH, &parameter)), SHOW(sched_getscheduler(0)), SHOW(sched_setscheduler(0, 99, &parameter));
  SHOW(sched_getparam(0, &parameter)), SHOW(parameter.sched_priority++), SHOW(sched_setparam(0, &parameter));
  SHOW(sched_get_priority_min(SCHED_FIFO)), SHOW(sched_get_priority_max(SCHED_RR)), SHOW(sched_get_priority_max(99));
  SHOW(sched_rr_get_interval(0, &(struct timespec){0})), SHOW(sched_getscheduler(1 << 30));
  SHOW(setpriority(PRIO_PROCESS, 0, 99)), SHOW(getpriority(PRIO_PROCESS, 0)), RAW(getpriority, 9, 0);
  RAW(ioprio_set, 1, 0, 3 << 13), RAW(ioprio_get, 1, 0), RAW(ioprio_get, 9, 0);
}

CASE(process_settings) {
  int value, status, ends[2];
  SHOW(prctl(PR_SET_DUMPABLE, 0L)), SHOW(prctl(PR_GET_DUMPABLE)), SHOW(prctl(PR_SET_TIMERSLACK, 7L)), SHOW(prctl(PR_GET_TIMERSLACK));
  SHOW(prctl(PR_SET_PDEATHSIG, 99L)), SHOW(prctl(-1)), OK(personality(-1));
  SHOW(prctl(PR_SET_CHILD_SUBREAPER, 1L)), prctl(PR_GET_CHILD_SUBREAPER, &value), SHOW(value), pipe(ends);
  IN_CHILD(if (fork() == 0) prctl(PR_SET_PDEATHSIG, (long)SIGTERM), write(ends[1], "x", 1), pause(); read(ends[0], buffer, 1));
  OK(wait(&status)), SHOW(status);
  unsigned long base;
  void *head;
  RAW(arch_prctl, 0x1003, &base), SHOW(base == pthread_self()), RAW(arch_prctl, 0x1002, -1L);
  RAW(get_robust_list, 0, &head, &base), SHOW(base), RAW(set_robust_list, head, 1L), RAW(set_robust_list, head, base);
  SHOW(syscall(SYS_set_tid_address, &value) == gettid());
}

CASE(machine_facts) {
  struct utsname name;
  struct sysinfo facts;
  struct rusage usage;
  SHOW(uname(&name)), puts(name.sysname), puts(name.machine), SHOW(sysinfo(&facts)), SHOW(facts.freeram <= facts.totalram);
  SHOW(getrandom(buffer, 100, 0)), SHOW(getrandom(buffer, 1, 0x100)), RAW(getrandom, buffer, 3L, GRND_NONBLOCK);
  SHOW(getrusage(RUSAGE_CHILDREN, &usage)), SHOW(usage.ru_utime.tv_usec), SHOW(getrusage(9, &usage)), OK(times(&(struct tms){0}));
}

CASE(kept_capabilities) {
  NEEDS(chroot("/") == 0);
  unsigned header[2] = {0x20080522}, setgid_only[6] = {1 << 6, 1 << 6}, more[6] = {3 << 6, 3 << 6};
  SHOW(chroot("/")), SHOW(chroot("none"));
  IN_CHILD(setuid(9), RAW(capset, header, setgid_only));
  prctl(PR_SET_KEEPCAPS, 1), SHOW(setuid(9)), SHOW(setgid(9)), RAW(capset, header, setgid_only);
  SHOW(setgid(9)), SHOW(setuid(0)), SHOW(chroot("/")), RAW(capset, header, more);
}

#define AMBIENT(operation, capability) SHOW(prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_##operation, capability, 0L, 0L))
CASE(bounding_and_ambient_capabilities) {
  NEEDS(prctl(PR_CAPBSET_DROP, CAP_SETUID) == 0);
  unsigned header[2] = {0x20080522}, inherit_setgid[6] = {3 << 6, 3 << 6, 1 << 6}, inherit_both[6] = {3 << 6, 3 << 6, 3 << 6};
  SHOW(prctl(PR_CAPBSET_READ, CAP_SETUID)), SHOW(prctl(PR_CAPBSET_READ, CAP_SETGID)), SHOW(prctl(PR_CAPBSET_DROP, 99));
  RAW(capset, header, inherit_setgid), RAW(capset, header, inherit_both), SHOW(prctl(PR_CAPBSET_DROP, CAP_SETGID));
  AMBIENT(RAISE, CAP_SETUID), AMBIENT(RAISE, CAP_SETGID), AMBIENT(IS_SET, CAP_SETGID), AMBIENT(IS_SET, 99);
  IN_CHILD(setuid(9), AMBIENT(IS_SET, CAP_SETGID));
  IN_CHILD(AMBIENT(CLEAR_ALL, 0), AMBIENT(IS_SET, CAP_SETGID));
  AMBIENT(LOWER, CAP_SETGID), AMBIENT(IS_SET, CAP_SETGID);
}
