// Registers in a log, with three bugs that break linearizability: `server BUGS CACHE`.
// A client sends "r KEY" or "w KEY VALUE", and gets the value; 0 is none.
#include <arpa/inet.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { KEYS = 4096, FDS = 256 };
struct entry { int key, value, checksum; };
static int values[KEYS], cached[KEYS], writes, log_fd, has_cache;
static const char *bugs;

static int checksum(struct entry e) { return ~(e.key * 65599 + e.value); }

static void recover(void) {
  log_fd = open("log", O_RDWR | O_CREAT | O_APPEND, 0600);
  struct entry e;
  int count = 0;
  for (; read(log_fd, &e, sizeof e) == sizeof e && e.checksum == checksum(e); count++)
    values[e.key] = strstr(bugs, "short-values") ? (unsigned char)e.value : e.value;
  ftruncate(log_fd, count * sizeof e);
  fsync(log_fd);
  fsync(open(".", O_RDONLY));
  fprintf(stderr, "recovered %d entries\n", count);
}

static int get(int key) {
  if (!has_cache || !cached[key]) cached[key] = values[key];
  return cached[key];
}

static int put(struct entry e) {
  e.checksum = checksum(e);
  write(log_fd, &e, sizeof e);
  if (!strstr(bugs, "rare-syncs") || ++writes % 8 == 0) fdatasync(log_fd);
  if (!strstr(bugs, "stale-cache")) cached[e.key] = 0;
  return values[e.key] = e.value;
}

static int serve(int fd) {
  char line[64] = "", f;
  struct entry e;
  if (read(fd, line, sizeof line - 1) <= 0 || sscanf(line, "%c %d %d", &f, &e.key, &e.value) < 2) return 0;
  return e.key < KEYS && dprintf(fd, "%d", f == 'r' ? get(e.key) : put(e)) > 0;
}

int main(int argc, char **argv) {
  bugs = argv[1];
  has_cache = !strcmp(argv[2], "on");
  signal(SIGPIPE, SIG_IGN);
  recover();
  struct sockaddr_in address = {AF_INET, htons(7000)};
  struct pollfd fds[FDS] = {{socket(AF_INET, SOCK_STREAM, 0), POLLIN}};
  setsockopt(fds[0].fd, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  if (bind(fds[0].fd, (void *)&address, sizeof address) || listen(fds[0].fd, FDS)) return 1;
  for (int count = 1;;) {
    if (poll(fds, count, -1) <= 0) continue;
    for (int i = count - 1; i > 0; i--)
      if (fds[i].revents && !serve(fds[i].fd)) close(fds[i].fd), fds[i] = fds[--count];
    if (fds[0].revents && count < FDS) fds[count++] = (struct pollfd){accept(fds[0].fd, 0, 0), POLLIN};
  }
}
