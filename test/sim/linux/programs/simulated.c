/* What depends on faults or on timing, so that a test can't compare it with Linux. Uses the helpers of sockets.c. */

static long seconds_since(long start) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec - start;
}

SIMULATED_CASE(loopback_at_once) {
  int listener = bound(SOCK_STREAM | SOCK_NONBLOCK), fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  listen(listener, 1), connect(fd, ADDRESS), server = accept4(listener, NULL, NULL, SOCK_NONBLOCK);
  write(fd, "abc", 3), printf("%ld", read(server, buffer, 9)), close(fd), printf(" %ld", read(server, buffer, 9));
  fd = bound(SOCK_DGRAM | SOCK_NONBLOCK), sendto(fd, "de", 2, 0, ADDRESS), printf(" %ld\n", read(fd, buffer, 9));
}

SIMULATED_CASE(wall_clock_deadline) {
  long start = seconds_since(0);
  struct timespec deadline = {time(NULL) + 100};
  sem_t semaphore;
  if (fork() == 0) for (prctl(PR_SET_PDEATHSIG, SIGKILL);;) usleep(100000);
  sem_init(&semaphore, 0, 0), sem_timedwait(&semaphore, &deadline), printf("%ld\n", seconds_since(start));
}

SIMULATED_CASE(silent_server) {
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  address = (struct sockaddr_in){AF_INET, htons(7000)}, bind(listener, ADDRESS), listen(listener, 9), pause();
}
SIMULATED_CASE(user_timeout) {
  long start = seconds_since(0);
  int sending = socket(AF_INET, SOCK_STREAM, 0), idle = socket(AF_INET, SOCK_STREAM, 0);
  set_option(sending, SOL_TCP, TCP_USER_TIMEOUT, 5000), set_option(idle, SOL_TCP, TCP_USER_TIMEOUT, 20000);
  set_option(idle, SOL_TCP, TCP_KEEPIDLE, 10), set_option(idle, SOL_TCP, TCP_KEEPINTVL, 2);
  set_option(idle, SOL_TCP, TCP_KEEPCNT, 1), set_option(idle, SOL_SOCKET, SO_KEEPALIVE, 1);
  address = (struct sockaddr_in){AF_INET, htons(7000), {inet_addr("10.0.0.2")}};
  usleep(200000), connect(sending, ADDRESS), connect(idle, ADDRESS), sleep(2), write(sending, "x", 1);
  read(sending, buffer, 1), printf("%s after %ld s", strerrorname_np(errno), seconds_since(start));
  read(idle, buffer, 1), printf(", %s after %ld s\n", strerrorname_np(errno), seconds_since(start));
}

SIMULATED_CASE(mapping_of_real_file) {
  char *shared = mmap(0, 1, PROT_READ, MAP_SHARED, open("../real", O_RDONLY), 0), before = *shared;
  write(open("../real", O_WRONLY), "b", 1), printf("%c%c\n", before, *shared);
}
