/* Kernel AIO. */
#include "check.h"
#include <linux/aio_abi.h>
#include <sys/eventfd.h>
#include <sys/uio.h>

static aio_context_t aio;
static struct io_event completed[8];
static char aligned[2][4096] __attribute__((aligned(4096)));
static struct timespec no_time, short_time = {0, 2000000};

#define IOCB(command, fd, ...) (&(struct iocb){.aio_lio_opcode = IOCB_CMD_##command, .aio_fildes = fd, __VA_ARGS__})
#define BYTES(at, count) .aio_buf = (long)(at), .aio_nbytes = count
#define NOTIFY(fd) .aio_flags = IOCB_FLAG_RESFD, .aio_resfd = fd
#define NEEDS_AIO NEEDS(syscall(SYS_io_setup, 8, &aio) == 0)

static long submit(struct iocb *request) { return syscall(SYS_io_submit, aio, 1L, &request); }
static long next_result(void) { return syscall(SYS_io_getevents, aio, 1L, 1L, completed, NULL), completed->res; }
/* An error in the event prints as a number, and one of io_submit as a name. */
static long result_of(struct iocb *request) { return submit(request) == 1 ? next_result() : -1; }
static void on_aio_signal(int number) { puts("handler"); }

CASE(aio_contexts) {
  NEEDS_AIO;
  aio_context_t other = 0;
  RAW(io_setup, (1 << 22) + 1, &other), RAW(io_setup, 1 << 30, &other);
  RAW(io_setup, 8, &aio), RAW(io_setup, 0, &other), RAW(io_setup, 8, NULL), RAW(io_setup, 1, &other);
  RAW(io_getevents, aio, 0L, 1L, completed, NULL), RAW(io_getevents, aio, 1L, 1L, completed, &short_time);
  RAW(io_getevents, aio, 2L, 1L, completed, NULL), RAW(io_getevents, aio, -1L, 1L, completed, NULL);
  RAW(io_submit, aio, 0L, NULL), RAW(io_submit, aio, -1L, NULL), RAW(io_submit, aio, 1L, NULL);
  IN_CHILD(RAW(io_submit, aio, 0L, NULL));
  RAW(io_destroy, other), RAW(io_destroy, other), RAW(io_submit, other, 0L, NULL), SHOW(msync((void *)other, 1, MS_ASYNC));
}

CASE(aio_buffered) {
  NEEDS_AIO;
  int fd = open("f", O_RDWR | O_CREAT, 0644), ends[2];
  struct iocb *first = IOCB(PWRITE, fd, BYTES("abcdef", 6), .aio_data = -2, .aio_key = 7);
  SHOW(submit(first)), RAW(io_getevents, aio, 1L, 8L, completed, &no_time), SHOW(first->aio_key);
  SHOW(completed->data), SHOW(completed->obj == (long)first), SHOW(completed->res), SHOW(completed->res2);
  struct iovec out[] = {{"X", 1}, {"YZ", 2}}, in[] = {{buffer + 6, 2}, {buffer, 6}};
  SHOW(result_of(IOCB(PWRITEV, fd, BYTES(out, 2), .aio_offset = 1, .aio_rw_flags = RWF_DSYNC)));
  SHOW(result_of(IOCB(PWRITE, fd, BYTES("gh", 2), .aio_rw_flags = RWF_APPEND)));
  SHOW(result_of(IOCB(PREADV, fd, BYTES(in, 2)))), puts(buffer), SHOW(lseek(fd, 0, SEEK_CUR));
  SHOW(result_of(IOCB(PREAD, fd, BYTES(buffer, 9), .aio_offset = 5))), SHOW(result_of(IOCB(PREAD, fd, BYTES(8, 1))));
  SHOW(result_of(IOCB(FSYNC, fd))), SHOW(result_of(IOCB(FDSYNC, open(".", O_RDONLY))));
  pipe2(ends, O_NONBLOCK), SHOW(result_of(IOCB(PREAD, ends[0], BYTES(buffer, 9))));
  SHOW(result_of(IOCB(PWRITE, ends[1], BYTES("ab", 2)))), SHOW(result_of(IOCB(PREAD, ends[0], BYTES(buffer, 9))));
}

CASE(aio_rejected) {
  NEEDS_AIO;
  int fd = open("f", O_WRONLY | O_CREAT, 0644);
  SHOW(submit(IOCB(PREAD, fd))), SHOW(submit(IOCB(PWRITE, 99))), SHOW(submit(IOCB(NOOP, fd)));
  SHOW(submit(IOCB(PREAD, open(".", O_RDONLY)))), SHOW(submit(IOCB(FSYNC, open("f", O_PATH))));
  SHOW(submit(IOCB(PWRITE, fd, .aio_offset = -1))), SHOW(submit(IOCB(PWRITE, fd, .aio_reserved2 = 1)));
  SHOW(submit(IOCB(PWRITE, fd, .aio_rw_flags = 1 << 30))), SHOW(submit(IOCB(PWRITEV, fd, BYTES(8, 1))));
  SHOW(submit(IOCB(PWRITE, fd, NOTIFY(fd)))), SHOW(submit(IOCB(PWRITE, fd, NOTIFY(99))));
  SHOW(submit(IOCB(FSYNC, fd, .aio_nbytes = 1))), SHOW(submit(IOCB(FSYNC, eventfd(0, 0))));
  SHOW(submit(IOCB(POLL, fd, .aio_buf = 1 << 16))), SHOW(submit(IOCB(POLL, fd, .aio_buf = POLLPRI)));
  struct iocb *batch[] = {IOCB(PWRITE, fd), IOCB(PWRITE, 99), IOCB(PWRITE, fd)};
  RAW(io_submit, aio, 3L, batch), RAW(io_getevents, aio, 2L, 8L, completed, &short_time);
}

CASE(aio_direct) {
  NEEDS_AIO;
  int fd = open("f", O_RDWR | O_CREAT | O_DIRECT | O_DSYNC, 0644), counter = eventfd(0, EFD_SEMAPHORE);
  NEEDS(fd >= 0);
  ftruncate(fd, 8192), strcpy(aligned[0], "first"), strcpy(aligned[1], "second");
  struct iocb *batch[] = {IOCB(PWRITE, fd, BYTES(aligned[0], 4096), .aio_offset = 4096, NOTIFY(counter)),
                          IOCB(PWRITE, fd, BYTES(aligned[1], 4096), NOTIFY(counter))};
  RAW(io_submit, aio, 2L, batch), close(fd), RAW(io_cancel, aio, batch[0], completed);
  SHOW(read(counter, buffer, 8)), SHOW(read(counter, buffer, 8)), SHOW(NOW(counter));
  RAW(io_getevents, aio, 2L, 8L, completed, &no_time), SHOW(completed[0].res + completed[1].res);
  fd = open("f", O_RDWR | O_DIRECT);
  SHOW(result_of(IOCB(PREAD, fd, BYTES(aligned, 8192)))), puts(aligned[0]), puts(aligned[1]);
  SHOW(result_of(IOCB(PWRITE, fd, BYTES(aligned, 4096), .aio_rw_flags = RWF_APPEND))), SHOW(lseek(fd, 0, SEEK_END));
  /* Neither io_destroy nor an exit drops a write. */
  strcpy(aligned[0], "destroyed"), submit(IOCB(PWRITE, fd, BYTES(aligned, 4096))), RAW(io_destroy, aio), aio = 0;
  pread(fd, aligned[1], 4096, 0), puts(aligned[1]);
  IN_CHILD(NEEDS_AIO; strcpy(aligned[0], "exited"), submit(IOCB(PWRITE, fd, BYTES(aligned, 4096))));
  pread(fd, aligned[1], 4096, 0), puts(aligned[1]);
}

CASE(aio_ring) {
  NEEDS_AIO;
  volatile struct { unsigned id, slots, head, tail, magic, compatible, incompatible, length; struct io_event events[]; } *ring = (void *)aio;
  struct iocb *request = IOCB(PWRITE, creat("f", 0644), BYTES("abc", 3));
  SHOW(ring->magic), SHOW(ring->compatible), SHOW(ring->incompatible), SHOW(ring->length);
  submit(request), SHOW(ring->head), SHOW(ring->tail), SHOW(ring->events[0].res);
  ring->head = 1, RAW(io_getevents, aio, 0L, 1L, completed, NULL);
  /* Twice, so that the ring wraps around. Its size depends on the number of processors. */
  for (int round = 0; round < 2; round++) {
    int count = 0, ordered = 0;
    while (request->aio_data = count, submit(request) == 1) count++;
    puts(strerrorname_np(errno)), SHOW(count >= 8 && count < ring->slots), RAW(io_getevents, aio, 1L, 1L, NULL, NULL);
    for (int i = 0; i < count; i++) ordered += next_result() == 3 && completed->data == i;
    SHOW(ordered == count), SHOW(ring->head == ring->tail);
  }
}

CASE(aio_polls_and_signals) {
  NEEDS_AIO;
  int counter = eventfd(0, 0);
  struct iocb *request = IOCB(POLL, counter, .aio_buf = POLLIN);
  SHOW(result_of(IOCB(POLL, counter, .aio_buf = POLLIN | POLLOUT)));
  SHOW(submit(request)), RAW(io_cancel, aio, request, completed), SHOW(next_result()), RAW(io_cancel, aio, request, completed);
  SHOW(submit(request)), RAW(io_pgetevents, aio, 1L, 1L, completed, &short_time, NULL);
  eventfd_write(counter, 1), SHOW(next_result());
  sigset_t blocked, none;
  struct { sigset_t *set; long size; } mask = {&none, 8};
  sigemptyset(&blocked), sigaddset(&blocked, SIGALRM), sigprocmask(SIG_SETMASK, &blocked, &none);
  signal(SIGALRM, on_aio_signal), ualarm(2000, 0), RAW(io_pgetevents, aio, 1L, 1L, completed, NULL, &mask);
  SHOW(submit(IOCB(POLL, eventfd(0, 0), .aio_buf = POLLIN))), RAW(io_destroy, aio);
}

static struct iocb *direct_write(const char *name, int open_flags, int flags) {
  static struct iocb request;
  int fd = open(name, O_WRONLY | O_CREAT | O_DIRECT | open_flags, 0644);
  fsync(fd), request = *IOCB(PWRITE, fd, BYTES(aligned, 4096), .aio_rw_flags = flags);
  return &request;
}
/* Each file gets one write, and is named after what makes it durable, or fails to. */
SIMULATED_CASE(aio_durability) {
  NEEDS_AIO;
  result_of(direct_write("o_dsync", O_DSYNC, 0)), result_of(direct_write("rwf_dsync", 0, RWF_DSYNC));
  struct iocb *request = direct_write("synced", 0, 0);
  result_of(request), result_of(IOCB(FDSYNC, request->aio_fildes));
  result_of(direct_write("unsynced", 0, 0));
  request = direct_write("synced_early", 0, 0);
  struct iocb *batch[] = {request, IOCB(FSYNC, request->aio_fildes)};
  syscall(SYS_io_submit, aio, 2L, batch), next_result(), next_result();
  submit(direct_write("in_flight", O_DSYNC, 0));
}
/* Prints how many ms the submission and the completion of a durable write take, and its result. */
SIMULATED_CASE(aio_slow_disk) {
  NEEDS_AIO;
  struct iocb *request = direct_write("f", O_DSYNC, 0);
  struct timespec at[3];
  clock_gettime(CLOCK_MONOTONIC, at), submit(request), clock_gettime(CLOCK_MONOTONIC, at + 1);
  next_result(), clock_gettime(CLOCK_MONOTONIC, at + 2);
  for (int i = 1; i < 3; i++) printf("%.0f ", (at[i].tv_sec - at->tv_sec) * 1e3 + (at[i].tv_nsec - at->tv_nsec) / 1e6);
  printf("%lld\n", completed->res);
}
