/* Answers each byte with the next id, with a thread for each connection. Its argument: locked, racy or rdrand. */
#include <fcntl.h>
#include <netinet/in.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static const char *mode;
static long last, file;

static void *serve(void *connection) {
  int is_locked = strcmp(mode, "racy") != 0;
  for (char request; read((long)connection, &request, 1) == 1;) {
    if (is_locked) pthread_mutex_lock(&mutex);
    long id = last + 1, noise = 0;
    if (strcmp(mode, "rdrand") == 0) __asm__ volatile("rdrand %0" : "=r"(noise));
    dprintf(file, "%ld %ld\n", id, noise), fsync(file);
    last = id;
    if (is_locked) pthread_mutex_unlock(&mutex);
    dprintf((long)connection, "%ld", id);
  }
  return (void *)(long)close((long)connection);
}

int main(int count, char **arguments) {
  /* No such system call. */
  syscall(999);
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  mode = arguments[1], file = creat("log", 0644);
  bind(listener, (void *)&(struct sockaddr_in){AF_INET, htons(7000)}, sizeof(struct sockaddr_in)), listen(listener, 64);
  for (pthread_t thread;;) pthread_create(&thread, NULL, serve, (void *)(long)accept(listener, NULL, NULL));
}
