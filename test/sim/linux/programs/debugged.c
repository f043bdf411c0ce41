/*
 * A node of `id-cluster.ts` that does what a debugger could disturb: it has threads and children, makes calls that the stub
 * answers, and reads the clock in each way. Its last id is in a mapped file. It crashes at the id 102.
 */
#include <fcntl.h>
#include <netinet/in.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static long *last;

long successor(long id) { return id + 10; }

void recover(long first) {
  int file = open("last", O_RDWR | O_CREAT, 0644);
  ftruncate(file, sizeof *last);
  last = mmap(NULL, sizeof *last, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  if (*last == 0) *last = first;
}

long issue(void) {
  struct timespec now;
  getpid(), clock_gettime(CLOCK_MONOTONIC, &now), __builtin_ia32_rdtsc();
  pthread_mutex_lock(&mutex);
  long id = *last = successor(*last);
  pthread_mutex_unlock(&mutex);
  if (id == 102) *(volatile int *)NULL = 0;
  /* A child that has inherited a breakpoint would die of it. */
  int status;
  if (fork() == 0) _exit(successor(0) != 10);
  wait(&status);
  return status == 0 ? id : -1;
}

void *serve(void *connection) {
  char request;
  if (read((long)connection, &request, 1) == 1) dprintf((long)connection, "%ld", issue());
  return (void *)(long)close((long)connection);
}

int main(int count, char **arguments) {
  recover(atoi(arguments[1]));
  int listener = socket(AF_INET, SOCK_STREAM, 0), on = 1;
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  bind(listener, (void *)&(struct sockaddr_in){AF_INET, htons(7000)}, sizeof(struct sockaddr_in)), listen(listener, 64);
  for (pthread_t thread;; pthread_detach(thread)) pthread_create(&thread, NULL, serve, (void *)(long)accept(listener, NULL, NULL));
}
