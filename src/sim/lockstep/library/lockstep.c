/*
 * Preloaded into a PostgreSQL that runs beside a simulation. Its processes take turns: one runs until it waits for something, and then the
 * next that can go on. When none can, the server rests, and whoever rested last asks Clew what comes next. Time stands still meanwhile.
 *
 * All that a process can wait for goes through functions of the C library, and so do the clock, chance and process ids. These stand in
 * their place. Nothing in the server is changed, and no rights are needed.
 *
 * It uses system calls and no symbol of a certain libc, so that one file serves every Linux of an architecture; `build.sh` makes it.
 */

#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pwd.h>
#include <signal.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/epoll.h>
#include <sys/ipc.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/select.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/un.h>
#include <time.h>

#define PUBLIC __attribute__((visibility("default")))

/* Whether the file was built of this very source: a test compares it. */
__attribute__((used)) static const char source[] = "lockstep source " SOURCE;

/* ---- The kernel ---- */

static long call(long number, long a, long b, long c, long d, long e, long f) {
#if defined(__x86_64__)
  register long r10 __asm__("r10") = d;
  register long r8 __asm__("r8") = e;
  register long r9 __asm__("r9") = f;
  long result;
  __asm__ volatile("syscall"
                   : "=a"(result)
                   : "a"(number), "D"(a), "S"(b), "d"(c), "r"(r10), "r"(r8), "r"(r9)
                   : "rcx", "r11", "memory");
  return result;
#elif defined(__aarch64__)
  register long x8 __asm__("x8") = number;
  register long x0 __asm__("x0") = a;
  register long x1 __asm__("x1") = b;
  register long x2 __asm__("x2") = c;
  register long x3 __asm__("x3") = d;
  register long x4 __asm__("x4") = e;
  register long x5 __asm__("x5") = f;
  __asm__ volatile("svc 0" : "+r"(x0) : "r"(x8), "r"(x1), "r"(x2), "r"(x3), "r"(x4), "r"(x5) : "memory");
  return x0;
#endif
}
#define CALL_(number, a, b, c, d, e, f, ...) \
  call(SYS_##number, (long)(a), (long)(b), (long)(c), (long)(d), (long)(e), (long)(f))
#define CALL(...) CALL_(__VA_ARGS__, 0, 0, 0, 0, 0, 0, 0)

extern int *__errno_location(void);
extern void *dlsym(void *library, const char *name);
extern char *getenv(const char *name);
extern int unsetenv(const char *name);
#define NEXT ((void *)-1L)

static long result(long value) {
  if (value >= 0 || value < -4095) return value;
  *__errno_location() = (int)-value;
  return -1;
}

/* ---- What Clew and the server tell each other; `server.ts` has the other end ---- */

enum { OUTPUT = 1, CLOSED, SYNCS, LOGS, RESTS, STUCK, WRITES, KEEPS, TCP_OPTIONS };
enum { PASS = 1, OPEN, DATA, CLOSE, SYNCED, KILL };
struct told {
  int32_t what, who;
  int64_t value;
};
struct asked {
  int32_t what, who;
  int64_t value, wall_ns, monotonic_ns;
};
enum { from_clew = 3, to_clew = 4 };

/* ---- What its processes share ---- */

#define NEVER INT64_MAX
enum { processes_max = 512, path_max = 4096 };
/* What a process can wait for, besides the time. */
enum { SIGNALS = 1, INPUT = 2, SEMAPHORE = 4, DISK = 8, START = 16 };

struct process {
  int32_t has_turn; /* a futex */
  int32_t is_used, is_ending, is_dead;
  int32_t real, number, parent, client;
  /* What it waits for, and what has come since. */
  int32_t wants, has;
  int64_t due_ns, alarm_ns;
  void *semaphore;
  int32_t disk_error, leaves;
};
static struct shared {
  int64_t wall_ns, monotonic_ns;
  uint64_t chance, order;
  int32_t last_number, opening, seconds, is_over;
  int64_t incoming;
  /* The addresses of the connection that is opening: the client's, then the server's. All zero for a Unix socket. */
  struct sockaddr_in opening_ends[2];
  struct process *first, *running;
  /* What Clew has not been sent yet: it is woken once, when everybody rests. */
  int64_t unsent_bytes;
  char unsent[65536];
  char directory[path_max];
  struct process all[processes_max];
} *shared;
static struct process *self;

/* Of a client: the other end of its connection, what the server has not taken yet, and the client's number. */
static int outer = -1;
static char *unread;
static int64_t unread_bytes, unread_at, unread_room;
/* In the first process: a connection that the next process is for. */
static int arriving = -1, arriving_client, has_accepted;
/* The Unix socket that the server takes for a TCP connection, its local address, and its options. */
static int tcp_socket = -1;
static struct sockaddr_in tcp_address;
static struct tcp_options {
  int32_t idle_s, interval_s, count, user_timeout_ms;
} tcp_options;

/* While a database is made: no turns, but a clock that stands still, and chance that is always the same. */
static int is_template;
static uint64_t template_chance = 1;
/* Of every process then. No other can have it: it is above what the kernel gives out. */
enum { template_number = 1 << 22 };
static const int64_t template_ns = 1735689600LL * 1000000000;

static _Noreturn void end_all(int removes);

/* ---- Turns ---- */

static uint64_t draw(uint64_t *state) {
  uint64_t z = (*state += 0x9e3779b97f4a7c15u);
  z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9u;
  z = (z ^ (z >> 27)) * 0x94d049bb133111ebu;
  return z ^ (z >> 31);
}

static void give_turn(struct process *to) {
  __atomic_store_n(&shared->running, to, __ATOMIC_RELEASE);
  __atomic_store_n(&to->has_turn, 1, __ATOMIC_RELEASE);
  CALL(futex, &to->has_turn, 1 /* FUTEX_WAKE */, 1);
}
static void flush(void) {
  int64_t bytes = shared->unsent_bytes;
  shared->unsent_bytes = 0;
  for (int64_t at = 0; at < bytes;) {
    long done = CALL(write, to_clew, shared->unsent + at, bytes - at);
    if (done > 0) at += done;
    else if (done != -EINTR) end_all(1);
  }
}
static void send_all(const void *from, int64_t bytes) {
  for (int64_t at = 0; at < bytes; at++) {
    if (shared->unsent_bytes == sizeof shared->unsent) flush();
    shared->unsent[shared->unsent_bytes++] = ((const char *)from)[at];
  }
}
static void take_all(void *to, int64_t bytes) {
  for (int64_t at = 0; at < bytes;) {
    long done = CALL(read, from_clew, (char *)to + at, bytes - at);
    if (done > 0) at += done;
    else if (done != -EINTR) end_all(1);
  }
}
static void tell(int what, int who, int64_t value) {
  struct told told = {what, who, value};
  send_all(&told, sizeof told);
}

static void end_without_clew(void) {
  struct pollfd end = {to_clew, 0, 0};
  struct timespec now = {0, 0};
  if (CALL(ppoll, &end, 1, &now, NULL, 8) == 1) end_all(1);
}
/* It takes no more turns, and its parent will hear of that. */
static void mark_ending(struct process *one) {
  one->is_ending = 1;
  shared->all[one->parent].has |= SIGNALS;
  if (one->client != 0) tell(CLOSED, one->client, 0);
}
/* A process that the kernel ends, as after a bad address or without memory, can't pass its turn on: its parent takes it. */
static int takes_turn_of_dead(void) {
  struct process *one = __atomic_load_n(&shared->running, __ATOMIC_ACQUIRE);
  siginfo_t found;
  found.si_pid = 0;
  CALL(waitid, 1 /* P_PID */, one->real, &found, 1 | 4 | 0x01000000 /* WNOHANG | WEXITED | WNOWAIT */, NULL);
  if (found.si_pid == 0 || __atomic_load_n(&shared->running, __ATOMIC_ACQUIRE) != one) return 0;
  if (!one->is_ending) mark_ending(one);
  shared->running = self;
  return 1;
}
static void await_turn(void) {
  struct timespec second = {1, 0};
  const struct timespec *limit = self == shared->all ? &second : NULL;
  while (__atomic_load_n(&self->has_turn, __ATOMIC_ACQUIRE) == 0) {
    if (CALL(futex, &self->has_turn, 0 /* FUTEX_WAIT */, 0, limit) != -ETIMEDOUT) continue;
    end_without_clew();
    if (takes_turn_of_dead()) break;
  }
  self->has_turn = 0;
  if (shared->is_over) end_all(shared->is_over - 1);
}

/* Its end: nothing of the server may be left. The first process sees to that, since it is the one that can wait for the others. */
static _Noreturn void end_all(int removes) {
  if (self != shared->all) {
    shared->is_over = 1 + removes;
    give_turn(shared->all);
    for (;;) CALL(ppoll, NULL, 0, NULL, NULL, 8);
  }
  for (int i = 1; i < processes_max; i++) {
    struct process *one = &shared->all[i];
    if (one->is_used && !one->is_dead && one->real > 0) CALL(kill, one->real, SIGKILL);
  }
  while (CALL(wait4, -1, NULL, 0, NULL) != -ECHILD) continue;
  if (removes && shared->directory[0] == '/') {
    const char *words[] = {"rm", "-rf", shared->directory, NULL};
    const char *environment[] = {NULL};
    CALL(chdir, "/");
    CALL(execve, "/bin/rm", words, environment);
    CALL(execve, "/usr/bin/rm", words, environment);
  }
  for (;;) CALL(exit_group, 0);
}

static int can_go_on(const struct process *one) {
  if (!one->is_used || one->is_ending) return 0;
  if ((one->has & one->wants) != 0 || one->due_ns <= shared->monotonic_ns) return 1;
  return (one->wants & SIGNALS) != 0 && one->alarm_ns <= shared->monotonic_ns;
}
/* Who goes on next; of several, chance decides. */
static struct process *next_process(void) {
  struct process *ready[processes_max];
  int count = 0;
  if (shared->first != NULL) {
    ready[0] = shared->first;
    shared->first = NULL;
    return ready[0];
  }
  for (int i = 0; i < processes_max; i++)
    if (can_go_on(&shared->all[i])) ready[count++] = &shared->all[i];
  if (count == 0) return NULL;
  return ready[count == 1 ? 0 : draw(&shared->order) % (uint64_t)count];
}

static struct process *process_of(int client) {
  for (int i = 0; i < processes_max; i++) {
    struct process *one = &shared->all[i];
    if (one->is_used && !one->is_ending && one->client == client) return one;
  }
  return NULL;
}

/* Everybody rests: Clew hears until when, and says what comes next. */
static void ask_clew(void) {
  int64_t due = NEVER;
  for (int i = 0; i < processes_max; i++) {
    struct process *one = &shared->all[i];
    if (!one->is_used || one->is_ending) continue;
    if (one->due_ns < due) due = one->due_ns;
    if ((one->wants & SIGNALS) != 0 && one->alarm_ns < due) due = one->alarm_ns;
  }
  tell(RESTS, 0, due);
  flush();
  struct asked asked;
  take_all(&asked, sizeof asked);
  shared->wall_ns = asked.wall_ns;
  shared->monotonic_ns = asked.monotonic_ns;
  shared->seconds = 0;
  struct process *one = asked.what == DATA || asked.what == CLOSE ? process_of(asked.who) : NULL;
  switch (asked.what) {
    case OPEN:
      shared->opening = asked.who;
      take_all(shared->opening_ends, sizeof shared->opening_ends);
      shared->all[0].has |= INPUT;
      break;
    case DATA:
      if (one != NULL) {
        shared->incoming = asked.value;
        shared->first = one;
      } else {
        char rest[512];
        for (int64_t left = asked.value; left > 0; left -= sizeof rest)
          take_all(rest, left < (int64_t)sizeof rest ? left : (int64_t)sizeof rest);
      }
      break;
    case CLOSE:
      if (one != NULL) {
        one->leaves = 1;
        shared->first = one;
      }
      break;
    case SYNCED:
      shared->all[asked.who].disk_error = (int32_t)asked.value;
      shared->all[asked.who].has |= DISK;
      break;
    case KILL:
      end_all(0);
  }
}

static void pass_turn(void) {
  struct process *next;
  while ((next = next_process()) == NULL) ask_clew();
  if (next == self) return;
  give_turn(next);
  await_turn();
}

/* ---- Connections of clients: both ends are in the process that serves it, and Clew has what goes through ---- */

static void send_output(void) {
  static char chunk[65536];
  while (outer >= 0) {
    long bytes = CALL(recvfrom, outer, chunk, sizeof chunk, MSG_DONTWAIT);
    if (bytes > 0) {
      tell(OUTPUT, self->client, bytes);
      send_all(chunk, bytes);
    } else if (bytes != -EINTR) {
      return;
    }
  }
}
static void give_input(void) {
  while (outer >= 0 && unread_at < unread_bytes) {
    long bytes = CALL(sendto, outer, unread + unread_at, unread_bytes - unread_at, MSG_DONTWAIT | MSG_NOSIGNAL);
    if (bytes == -EAGAIN) return;
    if (bytes > 0) unread_at += bytes;
    else if (bytes != -EINTR) unread_at = unread_bytes;
  }
  unread_at = unread_bytes = 0;
  if (self->leaves && outer >= 0) {
    CALL(close, outer);
    outer = -1;
  }
}
static void take_input(void) {
  int64_t bytes = shared->incoming;
  shared->incoming = 0;
  if (bytes > 0) {
    int64_t room = unread_bytes + bytes;
    if (room > unread_room) {
      room = (room * 2 + 65535) & ~65535L;
      char *more = (char *)CALL(mmap, NULL, room, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
      for (int64_t i = unread_at; i < unread_bytes; i++) more[i] = unread[i];
      if (unread != NULL) CALL(munmap, unread, unread_room);
      unread = more;
      unread_room = room;
    }
    take_all(unread + unread_bytes, bytes);
    unread_bytes += bytes;
  }
  give_input();
}
/* A client connects as it would by itself. */
static void open_connection(void) {
  int client = shared->opening;
  if (client == 0 || self != shared->all) return;
  shared->opening = 0;
  struct sockaddr_un place = {AF_UNIX, ".s.PGSQL.5432"};
  arriving = (int)CALL(socket, AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  arriving_client = client;
  has_accepted = 0;
  if (CALL(connect, arriving, &place, sizeof place) == 0) return;
  CALL(close, arriving);
  arriving = -1;
  tell(CLOSED, client, 0);
}

/* ---- The server takes a client's connection for TCP, and Clew applies its options to the simulated socket ---- */

static int give_address(const struct sockaddr_in *from, struct sockaddr *to, socklen_t *bytes) {
  for (size_t i = 0; i < sizeof *from && i < *bytes; i++) ((char *)to)[i] = ((const char *)from)[i];
  *bytes = sizeof *from;
  return 0;
}
PUBLIC int accept(int socket, struct sockaddr *address, socklen_t *bytes) {
  has_accepted = 1;
  if (shared == NULL || shared->opening_ends[0].sin_port == 0) return (int)result(CALL(accept4, socket, address, bytes, 0));
  tcp_socket = (int)result(CALL(accept4, socket, NULL, NULL, 0));
  for (int i = 0; i < 2; i++) shared->opening_ends[i].sin_family = AF_INET;
  tcp_address = shared->opening_ends[1];
  /* Linux's defaults. */
  tcp_options = (struct tcp_options){7200, 75, 9, 0};
  if (address != NULL) give_address(&shared->opening_ends[0], address, bytes);
  return tcp_socket;
}
PUBLIC int getsockname(int socket, struct sockaddr *address, socklen_t *bytes) {
  if (socket >= 0 && socket == tcp_socket) return give_address(&tcp_address, address, bytes);
  return (int)result(CALL(getsockname, socket, address, bytes));
}

static int32_t *tcp_option(int socket, int level, int name) {
  if (socket < 0 || socket != tcp_socket || level != IPPROTO_TCP) return NULL;
  if (name == TCP_KEEPIDLE) return &tcp_options.idle_s;
  if (name == TCP_KEEPINTVL) return &tcp_options.interval_s;
  if (name == TCP_KEEPCNT) return &tcp_options.count;
  return name == TCP_USER_TIMEOUT ? &tcp_options.user_timeout_ms : NULL;
}
PUBLIC int getsockopt(int socket, int level, int name, void *value, socklen_t *bytes) {
  const int32_t *option = tcp_option(socket, level, name);
  if (option == NULL) return (int)result(CALL(getsockopt, socket, level, name, value, bytes));
  *(int32_t *)value = *option;
  *bytes = sizeof *option;
  return 0;
}
PUBLIC int setsockopt(int socket, int level, int name, const void *value, socklen_t bytes) {
  if (socket < 0 || socket != tcp_socket) return (int)result(CALL(setsockopt, socket, level, name, value, bytes));
  int32_t *option = tcp_option(socket, level, name), number = *(const int32_t *)value;
  if (option != NULL) {
    /* Linux's limits. */
    if (name != TCP_USER_TIMEOUT && (number < 1 || number > (name == TCP_KEEPCNT ? 127 : 32767))) return (int)result(-EINVAL);
    *option = number;
  } else if (level != SOL_SOCKET || name != SO_KEEPALIVE) {
    /* The only other one is TCP_NODELAY, which a Unix socket rejects. */
    return 0;
  }
  tell(TCP_OPTIONS, arriving_client, 0);
  send_all(&tcp_options, sizeof tcp_options);
  return 0;
}

/* ---- Rest ---- */

/* The kernel tells of a child when it is gone, which is a moment after its last turn. */
static void await_ends(void) {
  for (int i = 1; i < processes_max; i++) {
    struct process *one = &shared->all[i];
    if (!one->is_used || !one->is_ending || one->is_dead || &shared->all[one->parent] != self) continue;
    siginfo_t found;
    while (CALL(waitid, 1 /* P_PID */, one->real, &found, 4 | 0x01000000 /* WEXITED | WNOWAIT */, NULL) == -EINTR) continue;
    one->is_dead = 1;
  }
}

/* Others go on until one of these has come, or until the time. Signals arrive at the end, as if they had come then. */
static int rest(int wants, int64_t due_ns) {
  uint64_t all = ~0ULL, before;
  CALL(rt_sigprocmask, SIG_BLOCK, &all, &before, 8);
  send_output();
  self->wants = wants;
  self->due_ns = due_ns;
  int found;
  do {
    pass_turn();
    take_input();
    open_connection();
    await_ends();
    if ((wants & SIGNALS) != 0 && self->alarm_ns <= shared->monotonic_ns) {
      self->alarm_ns = NEVER;
      self->has |= SIGNALS;
      CALL(kill, CALL(getpid), SIGALRM);
    }
    /* What a client has sent is news for whoever looks at its connections. */
    if (outer >= 0 || self->leaves) self->has |= INPUT;
    found = self->has & wants;
    self->has &= ~wants;
  } while (found == 0 && due_ns > shared->monotonic_ns);
  self->wants = 0;
  self->due_ns = NEVER;
  CALL(rt_sigprocmask, SIG_SETMASK, &before, NULL, 8);
  return found;
}

static int64_t after(int64_t ns) { return shared->monotonic_ns + (ns > 0 ? ns : 0); }

PUBLIC int epoll_wait(int epoll, struct epoll_event *events, int most, int timeout_ms) {
  if (shared == NULL) return (int)result(CALL(epoll_pwait, epoll, events, most, timeout_ms, NULL, 8));
  int64_t due = timeout_ms < 0 ? NEVER : after(timeout_ms * 1000000LL);
  for (int found = 0;;) {
    send_output();
    give_input();
    long count = CALL(epoll_pwait, epoll, events, most, 0, NULL, 8);
    if (count != 0) return (int)result(count);
    if ((found & SIGNALS) != 0) return (int)result(-EINTR);
    if (shared->monotonic_ns >= due) return 0;
    found = rest(SIGNALS | INPUT, due);
  }
}

PUBLIC int select(int count, fd_set *readable, fd_set *writable, fd_set *odd, struct timeval *timeout) {
  struct timespec limit = {0, 0};
  if (shared == NULL) {
    if (timeout != NULL) limit = (struct timespec){timeout->tv_sec, timeout->tv_usec * 1000};
    return (int)result(CALL(pselect6, count, readable, writable, odd, timeout == NULL ? NULL : &limit, NULL));
  }
  int64_t due = timeout == NULL ? NEVER : after(timeout->tv_sec * 1000000000LL + timeout->tv_usec * 1000LL);
  fd_set given[3];
  fd_set *sets[3] = {readable, writable, odd};
  for (int i = 0; i < 3; i++)
    if (sets[i] != NULL) given[i] = *sets[i];
  for (int found = 0;;) {
    for (int i = 0; i < 3; i++)
      if (sets[i] != NULL) *sets[i] = given[i];
    limit = (struct timespec){0, 0};
    long ready = CALL(pselect6, count, readable, writable, odd, &limit, NULL);
    if (ready != 0) return (int)result(ready);
    if ((found & SIGNALS) != 0) return (int)result(-EINTR);
    if (shared->monotonic_ns >= due) return 0;
    found = rest(SIGNALS | INPUT, due);
  }
}

PUBLIC int nanosleep(const struct timespec *length, struct timespec *left) {
  if (shared == NULL) return (int)result(CALL(nanosleep, length, left));
  int64_t due = after(length->tv_sec * 1000000000LL + length->tv_nsec);
  if (rest(SIGNALS, due) == 0) return 0;
  int64_t ns = due > shared->monotonic_ns ? due - shared->monotonic_ns : 0;
  if (left != NULL) *left = (struct timespec){ns / 1000000000, ns % 1000000000};
  return (int)result(-EINTR);
}
PUBLIC int usleep(unsigned us) {
  struct timespec length = {us / 1000000, us % 1000000 * 1000L};
  return nanosleep(&length, NULL);
}

/* A semaphore is its value. */
PUBLIC int sem_init(void *semaphore, int is_shared, unsigned value) {
  (void)is_shared;
  *(int32_t *)semaphore = (int32_t)value;
  return 0;
}
PUBLIC int sem_destroy(void *semaphore) {
  (void)semaphore;
  return 0;
}
PUBLIC int sem_trywait(void *semaphore) {
  if (*(int32_t *)semaphore <= 0) return (int)result(-EAGAIN);
  --*(int32_t *)semaphore;
  return 0;
}
PUBLIC int sem_wait(void *semaphore) {
  while (*(volatile int32_t *)semaphore <= 0) {
    /* Who is alone waits for ever, as it does anywhere. */
    if (shared == NULL) return (int)result(CALL(ppoll, NULL, 0, NULL, NULL, 8));
    self->semaphore = semaphore;
    rest(SIGNALS | SEMAPHORE, NEVER);
    self->semaphore = NULL;
  }
  return sem_trywait(semaphore);
}
PUBLIC int sem_post(void *semaphore) {
  ++*(int32_t *)semaphore;
  for (int i = 0; shared != NULL && i < processes_max; i++)
    if (shared->all[i].semaphore == semaphore) shared->all[i].has |= SEMAPHORE;
  return 0;
}

/* ---- The disk: Clew says how long a sync of the log takes and what comes of it, and takes back writes that a power cut loses ---- */

enum { files_max = 1024, segment_name_bytes = 24, page_bytes = 8192 };
/* Of each open file the name, if it is a segment of the log. */
static char segments[files_max][segment_name_bytes];

static const char *segment_of(int file) {
  return shared != NULL && file >= 0 && file < files_max && segments[file][0] != 0 ? segments[file] : NULL;
}
static void note_name(int file, const char *path) {
  static const char folder[] = "pg_wal/";
  if (path[0] == '.' && path[1] == '/') path += 2;
  int at = 0;
  while (folder[at] != 0 && path[at] == folder[at]) at++;
  const char *name = path + at;
  int length = 0;
  while ((name[length] >= '0' && name[length] <= '9') || (name[length] >= 'A' && name[length] <= 'F')) length++;
  int is_segment = folder[at] == 0 && length == segment_name_bytes && name[length] == 0;
  for (int i = 0; i < segment_name_bytes; i++) segments[file][i] = is_segment ? name[i] : 0;
}
PUBLIC int open(const char *path, int flags, ...) {
  __builtin_va_list list;
  __builtin_va_start(list, flags);
  int mode = __builtin_va_arg(list, int);
  __builtin_va_end(list);
  long file = CALL(openat, AT_FDCWD, path, flags, mode);
  if (file >= 0 && file < files_max) note_name((int)file, path);
  return (int)result(file);
}
PUBLIC int open64(const char *path, int flags, ...) __attribute__((alias("open")));

/* Clew gets what was there before. The server writes a whole page for each commit, of which only a few bytes are new. */
static void tell_overwritten(int file, const char *next, int64_t bytes, int64_t place) {
  static char before[page_bytes];
  int64_t from = 0, to = CALL(pread64, file, before, bytes, place);
  while (from < to && before[from] == next[from]) from++;
  while (from < to && before[to - 1] == next[to - 1]) to--;
  if (from >= to) return;
  tell(WRITES, (int)(to - from), place + from);
  send_all(segments[file], segment_name_bytes);
  send_all(before + from, to - from);
}
PUBLIC ssize_t pwrite(int file, const void *from, size_t bytes, off_t place) {
  for (size_t at = 0; segment_of(file) != NULL && at < bytes; at += page_bytes)
    tell_overwritten(file, (const char *)from + at, bytes - at < page_bytes ? bytes - at : page_bytes, place + at);
  return (ssize_t)result(CALL(pwrite64, file, from, bytes, place));
}
PUBLIC ssize_t pwrite64(int file, const void *from, size_t bytes, off64_t place) __attribute__((alias("pwrite")));

PUBLIC int fdatasync(int file) {
  (void)file;
  if (shared == NULL) return 0;
  tell(SYNCS, (int)(self - shared->all), 0);
  rest(DISK, NEVER);
  return (int)result(-self->disk_error);
}
/* What the log has can be written once more, so nobody waits for these. The log itself is synced so before a recovery. */
PUBLIC int fsync(int file) {
  if (segment_of(file) == NULL) return 0;
  tell(KEEPS, 0, 0);
  send_all(segments[file], segment_name_bytes);
  return 0;
}
PUBLIC int syncfs(int file) {
  (void)file;
  return 0;
}
PUBLIC int sync_file_range(int file, off_t from, off_t bytes, unsigned flags) {
  (void)file, (void)from, (void)bytes, (void)flags;
  return 0;
}

/* ---- Processes and signals ---- */

static struct process *process_numbered(int number) {
  for (int i = 0; i < processes_max; i++)
    if (shared->all[i].is_used && shared->all[i].number == number) return &shared->all[i];
  return NULL;
}

PUBLIC pid_t getpid(void) {
  if (is_template) return template_number;
  return shared == NULL ? (pid_t)CALL(getpid) : self->number;
}
PUBLIC pid_t getppid(void) {
  if (shared == NULL || self == shared->all) return (pid_t)CALL(getppid);
  return shared->all[self->parent].number;
}

/* One that computes without an end must not outlive Clew, nor keep it waiting. */
enum { stuck_after_s = 60 };
static void look_up(int signal) {
  (void)signal;
  end_without_clew();
  if (++shared->seconds != stuck_after_s) return;
  tell(STUCK, self->client, stuck_after_s);
  flush();
  end_all(0);
}
static void watch(void) {
  struct itimerval each = {{1, 0}, {1, 0}};
  CALL(setitimer, ITIMER_PROF, &each, NULL);
}

PUBLIC pid_t fork(void) {
  static pid_t (*next)(void);
  if (next == NULL) next = (pid_t(*)(void))dlsym(NEXT, "fork");
  if (shared == NULL) return next();
  struct process *child = NULL;
  for (int i = 1; child == NULL && i < processes_max; i++)
    if (!shared->all[i].is_used) child = &shared->all[i];
  if (child == NULL) return (pid_t)result(-EAGAIN);
  *child = (struct process){.is_used = 1, .number = ++shared->last_number, .parent = (int32_t)(self - shared->all)};
  child->due_ns = child->alarm_ns = NEVER;
  child->wants = child->has = START;
  int is_client = arriving >= 0 && has_accepted;
  if (is_client) child->client = arriving_client;
  uint64_t all = ~0ULL, before;
  CALL(rt_sigprocmask, SIG_BLOCK, &all, &before, 8);
  pid_t pid = next();
  if (pid == 0) {
    self = child;
    outer = is_client ? arriving : -1;
    arriving = -1;
    await_turn();
    child->wants = 0;
    child->has &= ~START;
    watch();
  } else {
    if (pid < 0) child->is_used = 0;
    child->real = pid;
    if (is_client) {
      CALL(close, arriving);
      arriving = tcp_socket = -1;
      if (pid < 0) tell(CLOSED, arriving_client, 0);
    }
  }
  CALL(rt_sigprocmask, SIG_SETMASK, &before, NULL, 8);
  return pid > 0 ? child->number : pid;
}

PUBLIC pid_t waitpid(pid_t pid, int *status, int options) {
  if (shared == NULL) return (pid_t)result(CALL(wait4, pid, status, options, NULL));
  await_ends();
  struct process *one = pid > 0 ? process_numbered(pid) : NULL;
  pid_t found = (pid_t)result(CALL(wait4, one == NULL ? pid : one->real, status, options, NULL));
  for (int i = 1; found > 0 && i < processes_max; i++) {
    one = &shared->all[i];
    if (!one->is_used || one->real != found) continue;
    one->is_used = 0;
    return one->number;
  }
  return found;
}

/* Its last turn is over. */
static void leave(void) {
  if (shared == NULL || self->is_ending || self->real != CALL(getpid)) return;
  uint64_t all = ~0ULL;
  CALL(rt_sigprocmask, SIG_BLOCK, &all, NULL, 8);
  send_output();
  mark_ending(self);
  if (self == shared->all) {
    flush();
    end_all(0);
  }
  struct process *next;
  while ((next = next_process()) == NULL) ask_clew();
  give_turn(next);
}
__attribute__((destructor)) static void ends(void) { leave(); }
PUBLIC _Noreturn void _exit(int code) {
  leave();
  for (;;) CALL(exit_group, code);
}
PUBLIC _Noreturn void abort(void) {
  leave();
  uint64_t none = 0;
  struct sigaction usual = {.sa_handler = SIG_DFL};
  extern int sigaction(int, const struct sigaction *, struct sigaction *);
  sigaction(SIGABRT, &usual, NULL);
  CALL(rt_sigprocmask, SIG_SETMASK, &none, NULL, 8);
  CALL(kill, CALL(getpid), SIGABRT);
  for (;;) CALL(exit_group, 134);
}

PUBLIC int kill(pid_t pid, int signal) {
  if (is_template && (pid == template_number || pid == -template_number)) pid = (pid_t)CALL(getpid);
  if (shared == NULL) return (int)result(CALL(kill, pid, signal));
  struct process *one = process_numbered(pid < 0 ? -pid : pid);
  if (one == NULL) return (int)result(-ESRCH);
  if (one->is_ending || signal == 0) return 0;
  if (one != self) one->has |= SIGNALS;
  if (signal == SIGKILL) mark_ending(one);
  long done = CALL(kill, pid < 0 ? -one->real : one->real, signal);
  return pid < 0 ? 0 : (int)result(done);
}

PUBLIC int setitimer(__itimer_which_t which, const struct itimerval *value, struct itimerval *before) {
  if (shared == NULL || which != ITIMER_REAL) return (int)result(CALL(setitimer, which, value, before));
  int64_t ns = value->it_value.tv_sec * 1000000000LL + value->it_value.tv_usec * 1000LL;
  if (before != NULL) *before = (struct itimerval){{0, 0}, {0, 0}};
  self->alarm_ns = ns == 0 ? NEVER : after(ns);
  return 0;
}

/* Whoever loses its parent can't get a turn any more. */
PUBLIC int prctl(int option, ...) {
  __builtin_va_list list;
  __builtin_va_start(list, option);
  long given[4];
  for (int i = 0; i < 4; i++) given[i] = __builtin_va_arg(list, long);
  __builtin_va_end(list);
  if (shared != NULL && option == PR_SET_PDEATHSIG) given[0] = SIGKILL;
  return (int)result(CALL(prctl, option, given[0], given[1], given[2], given[3]));
}

/* ---- Clocks and chance ---- */

static int64_t clock_ns(int is_wall) {
  if (is_template) return template_ns;
  return is_wall ? shared->wall_ns : shared->monotonic_ns;
}
static int has_own_clock(void) { return shared != NULL || is_template; }

PUBLIC int clock_gettime(clockid_t clock, struct timespec *to) {
  if (!has_own_clock()) return (int)result(CALL(clock_gettime, clock, to));
  int64_t ns = clock_ns(clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE);
  *to = (struct timespec){ns / 1000000000, ns % 1000000000};
  return 0;
}
PUBLIC int gettimeofday(struct timeval *restrict to, void *restrict zone) {
  struct timespec now;
  (void)zone;
  clock_gettime(CLOCK_REALTIME, &now);
  *to = (struct timeval){now.tv_sec, now.tv_nsec / 1000};
  return 0;
}
PUBLIC time_t time(time_t *to) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  if (to != NULL) *to = now.tv_sec;
  return now.tv_sec;
}

static int fill(void *to, int64_t bytes) {
  if (!has_own_clock()) {
    for (int64_t at = 0; at < bytes;) {
      long done = CALL(getrandom, (char *)to + at, bytes - at, 0);
      if (done > 0) at += done;
      else if (done != -EINTR) return 0;
    }
    return 1;
  }
  for (int64_t i = 0; i < bytes; i++) ((char *)to)[i] = (char)draw(is_template ? &template_chance : &shared->chance);
  return 1;
}
PUBLIC int RAND_bytes(unsigned char *to, int bytes) { return fill(to, bytes); }
PUBLIC int RAND_priv_bytes(unsigned char *to, int bytes) { return fill(to, bytes); }
PUBLIC int RAND_status(void) { return 1; }
PUBLIC int RAND_poll(void) { return 1; }
PUBLIC ssize_t getrandom(void *to, size_t bytes, unsigned flags) {
  (void)flags;
  return fill(to, (int64_t)bytes) ? (ssize_t)bytes : (ssize_t)result(-EAGAIN);
}
PUBLIC int getentropy(void *to, size_t bytes) { return fill(to, (int64_t)bytes) ? 0 : (int)result(-EIO); }

/* ---- What would be left, or refused ---- */

/* The kernel removes such memory with its last user, however that ends. */
PUBLIC void *shmat(int id, const void *at, int flags) {
  long found = CALL(shmat, id, at, flags);
  if (has_own_clock() && !(found < 0 && found >= -4095)) CALL(shmctl, id, IPC_RMID, NULL);
  return (void *)result(found);
}
PUBLIC int shmctl(int id, int command, void *about) {
  if (has_own_clock() && command == IPC_RMID) return 0;
  return (int)result(CALL(shmctl, id, command, about));
}

/* PostgreSQL refuses to be root. Here it has nothing but its own directory, so it is told that both belong to somebody else. */
enum { nobody = 65534 };
static uid_t not_root(long user) { return user == 0 ? nobody : (uid_t)user; }
PUBLIC uid_t getuid(void) { return not_root(CALL(getuid)); }
PUBLIC uid_t geteuid(void) { return not_root(CALL(geteuid)); }
/* It also wants the user's name, and in a container a user may have none. */
PUBLIC struct passwd *getpwuid(uid_t user) {
  static struct passwd entry = {.pw_name = "nobody", .pw_passwd = "", .pw_gecos = "", .pw_dir = "/", .pw_shell = ""};
  entry.pw_uid = user;
  entry.pw_gid = (gid_t)CALL(getgid);
  return &entry;
}
static int stat_at(int directory, const char *path, struct stat *to, int flags) {
  long found = CALL(newfstatat, directory, path, to, flags);
  if (found == 0) to->st_uid = not_root(to->st_uid);
  return (int)result(found);
}
PUBLIC int stat(const char *restrict path, struct stat *restrict to) { return stat_at(AT_FDCWD, path, to, 0); }
PUBLIC int lstat(const char *restrict path, struct stat *restrict to) {
  return stat_at(AT_FDCWD, path, to, AT_SYMLINK_NOFOLLOW);
}
PUBLIC int fstat(int file, struct stat *to) { return stat_at(file, "", to, AT_EMPTY_PATH); }
/* The same in a libc from before 2.33. */
PUBLIC int __xstat(int version, const char *path, struct stat *to) {
  (void)version;
  return stat(path, to);
}
PUBLIC int __lxstat(int version, const char *path, struct stat *to) {
  (void)version;
  return lstat(path, to);
}
PUBLIC int __fxstat(int version, int file, struct stat *to) {
  (void)version;
  return fstat(file, to);
}

/* What the server logs goes to Clew, in its order. */
PUBLIC ssize_t write(int file, const void *from, size_t bytes) {
  if (shared == NULL || file != 2) return (ssize_t)result(CALL(write, file, from, bytes));
  tell(LOGS, 0, (int64_t)bytes);
  send_all(from, (int64_t)bytes);
  return (ssize_t)bytes;
}

/* ---- The beginning ---- */

/* CLEW_LOCKSTEP is "probe", "template", or a seed; CLEW_LOCKSTEP_DIRECTORY is removed if Clew dies. */
__attribute__((constructor)) static void begins(void) {
  const char *how = getenv("CLEW_LOCKSTEP");
  if (how == NULL) return;
  if (how[0] == 'p') {
    CALL(write, 1, "lockstep\n", 9);
    for (;;) CALL(exit_group, 0);
  }
  if (how[0] == 't') {
    is_template = 1;
    return;
  }
  uint64_t seed = 0;
  for (const char *at = how; *at >= '0' && *at <= '9'; at++) seed = seed * 10 + (uint64_t)(*at - '0');
  struct shared *all =
      (struct shared *)CALL(mmap, NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  all->chance = seed;
  all->order = ~seed;
  all->last_number = 100;
  const char *directory = getenv("CLEW_LOCKSTEP_DIRECTORY");
  for (int i = 0; directory != NULL && directory[i] != 0 && i < path_max - 1; i++) all->directory[i] = directory[i];
  self = all->running = all->all;
  *self = (struct process){.is_used = 1, .real = (int32_t)CALL(getpid), .number = all->last_number};
  self->due_ns = self->alarm_ns = NEVER;
  shared = all;
  unsetenv("LD_PRELOAD");
  unsetenv("LD_LIBRARY_PATH");
  unsetenv("CLEW_LOCKSTEP");
  unsetenv("CLEW_LOCKSTEP_DIRECTORY");
  extern int sigaction(int, const struct sigaction *, struct sigaction *);
  struct sigaction looks = {.sa_handler = look_up, .sa_flags = SA_RESTART};
  sigaction(SIGPROF, &looks, NULL);
  watch();
  ask_clew();
}
