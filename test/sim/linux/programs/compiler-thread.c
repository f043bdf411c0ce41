/* Wakes a thread with the name in its argument 100 times, and prints how often that one ran first. */
#include <pthread.h>
#include <semaphore.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <unistd.h>

static sem_t work;
static _Atomic int done;

static void *serve(void *name) {
  prctl(PR_SET_NAME, name);
  while (sem_wait(&work) == 0) done++;
  return name;
}

int main(int count, char **words) {
  pthread_t thread;
  sem_init(&work, 0, 0);
  pthread_create(&thread, 0, serve, words[count - 1]);
  int first = 0;
  for (int round = 1; round <= 100; round++) {
    usleep(5000);
    sem_post(&work);
    first += done == round;
  }
  printf("%d\n", first);
}
