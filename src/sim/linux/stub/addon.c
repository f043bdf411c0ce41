/*
 * An addon for Node.js that makes `rdtsc` and `cpuid` trap in Clew's own thread, as they do in a stub. addon.ts says why.
 * If the thread does execute one of them, as it does to read the clock, that trap is turned off and the thread goes on.
 * It names no C library, so it works with the one that Node.js has loaded.
 */
#define _GNU_SOURCE
#include <asm/prctl.h>
#include <errno.h>
#include <signal.h>
#include <stddef.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <ucontext.h>

/* A test compares it with the hash of this file. */
__attribute__((used)) static const char source[] = "source " SOURCE;

/* Node-API, whose handles are opaque pointers. */
typedef void *callback(void *env, void *info);
int napi_create_function(void *env, const char *name, size_t length, callback *, void *data, void **result);
int napi_set_named_property(void *env, void *object, const char *name, void *value);
int napi_get_cb_info(void *env, void *info, size_t *count, void **args, void **this, void **data);
int napi_get_value_int32(void *env, void *value, int *result);
int napi_get_value_int64(void *env, void *value, long *result);
int napi_get_buffer_info(void *env, void *value, void **bytes, size_t *length);
int napi_create_int32(void *env, int value, void **result);
/* What `pthread_atfork` calls in glibc. */
__attribute__((weak)) int __register_atfork(void *before, void *in_parent, void (*in_child)(void), void *library);

static struct sigaction previous;
/* How often any thread has lost a trap. While it stays the same, `set_traps` has nothing to do. */
static _Atomic int losses;

/* Unlike `syscall`, it leaves `errno` alone. */
static long call(long number, long first, long second, long third) {
  __asm__ volatile("syscall" : "+a"(number) : "D"(first), "S"(second), "d"(third) : "rcx", "r11", "memory");
  return number;
}
static long set_rdtsc(int mode) { return call(SYS_prctl, PR_SET_TSC, mode, 0); }
static long set_cpuid(int is_allowed) { return call(SYS_arch_prctl, ARCH_SET_CPUID, is_allowed, 0); }

static void on_fault(int signal, siginfo_t *info, void *context) {
  const unsigned char *code = (void *)((ucontext_t *)context)->uc_mcontext.gregs[REG_RIP];
  if (info->si_code == SI_KERNEL && code[0] == 0x0f) {
    losses++;
    if (code[1] == 0xa2 && set_cpuid(1) == 0) return;
    if ((code[1] == 0x31 || (code[1] == 1 && code[2] == 0xf9)) && set_rdtsc(PR_TSC_ENABLE) == 0) return;
  }
  /* V8 checks the bounds of WebAssembly's memory with this signal. */
  if (previous.sa_flags & SA_SIGINFO) previous.sa_sigaction(signal, info, context);
  else sigaction(signal, &previous, NULL), raise(signal);
}
/* Clew clears the traps before it starts a process. This covers a thread that has inherited them. */
static void after_fork(void) { set_rdtsc(PR_TSC_ENABLE); }
/* Once in a process, however many threads load the addon. It is never unloaded. */
__attribute__((constructor)) static void install_handler(void) {
  static const struct sigaction action = {.sa_sigaction = on_fault, .sa_flags = SA_SIGINFO | SA_ONSTACK};
  sigaction(SIGSEGV, NULL, &previous), sigaction(SIGSEGV, &action, NULL);
  if (__register_atfork) __register_atfork(NULL, NULL, after_fork, NULL);
}

/* Takes its last result in this thread, or -1. */
static void *set_traps(void *env, void *info) {
  void *last, *result;
  size_t count = 1;
  int known, now = losses;
  if (napi_get_cb_info(env, info, &count, &last, NULL, NULL) || napi_get_value_int32(env, last, &known)) return NULL;
  if (known == now) return last;
  struct sigaction current;
  /* A crash reporter may have replaced the handler. */
  int is_safe = sigaction(SIGSEGV, NULL, &current) == 0 && current.sa_sigaction == on_fault;
  set_cpuid(!is_safe), set_rdtsc(is_safe ? PR_TSC_SIGSEGV : PR_TSC_ENABLE);
  return napi_create_int32(env, now, &result) == 0 ? result : NULL;
}
static void *clear_traps(void *env, void *info) {
  losses++;
  return set_cpuid(1), set_rdtsc(PR_TSC_ENABLE), NULL;
}

static void *exchange(void *env, void *info) {
  void *args[5], *from, *into, *result;
  size_t count = 5, room;
  int write_fd, read_fd, length, done;
  if (napi_get_cb_info(env, info, &count, args, NULL, NULL) || napi_get_value_int32(env, args[0], &write_fd) ||
      napi_get_value_int32(env, args[1], &read_fd) || napi_get_value_int32(env, args[2], &length) ||
      napi_get_buffer_info(env, args[3], &from, NULL) || napi_get_buffer_info(env, args[4], &into, &room))
    return NULL;
  /* The pipe is empty, but it may be smaller than the commands. */
  do {
    done = call(SYS_write, write_fd, (long)from, length);
    if (done > 0) from += done, length -= done;
  } while (done == -EINTR || (done > 0 && length > 0));
  if (done > 0) while ((done = call(SYS_read, read_fd, (long)into, room)) == -EINTR) {}
  return napi_create_int32(env, done, &result) == 0 ? result : NULL;
}

static void *read_at(void *env, void *info) {
  void *args[3], *into, *result;
  size_t count = 3, length;
  int fd;
  long offset, done = SYS_pread64;
  if (napi_get_cb_info(env, info, &count, args, NULL, NULL) || napi_get_value_int32(env, args[0], &fd) ||
      napi_get_value_int64(env, args[1], &offset) || napi_get_buffer_info(env, args[2], &into, &length))
    return NULL;
  register long fourth __asm__("r10") = offset;
  __asm__ volatile("syscall" : "+a"(done) : "D"((long)fd), "S"(into), "d"(length), "r"(fourth) : "rcx", "r11", "memory");
  return napi_create_int32(env, done, &result) == 0 ? result : NULL;
}

static void export(void *env, void *exports, const char *name, callback *body) {
  void *function;
  if (napi_create_function(env, name, -1, body, NULL, &function) == 0) napi_set_named_property(env, exports, name, function);
}
void *napi_register_module_v1(void *env, void *exports) {
  export(env, exports, "setTraps", set_traps);
  export(env, exports, "clearTraps", clear_traps);
  export(env, exports, "exchange", exchange);
  export(env, exports, "readAt", read_at);
  return exports;
}
