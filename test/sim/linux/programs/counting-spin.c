/* A thread that counts while it spins, and makes no system call until another thread has run. */
#include <pthread.h>
#include <stdio.h>
#include <unistd.h>

static volatile int is_set;

static void *set_later(void *unused) {
  usleep(1000);
  is_set = 1;
  return unused;
}

int main(void) {
  pthread_t thread;
  pthread_create(&thread, 0, set_later, 0);
  for (volatile long rounds = 0; !is_set; rounds++) __builtin_ia32_pause();
  puts("done");
}
