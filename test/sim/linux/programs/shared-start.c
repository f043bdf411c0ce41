/* A start in three long parts: before a fork, in the child, and after it. It draws a number before and after it is ready. */
#include <fcntl.h>
#include <stdio.h>
#include <sys/random.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static void work(void) {
  for (int i = 0; i < 600; i++) close(-1);
}
static void draw(void) {
  long number;
  getrandom(&number, sizeof number, 0);
  printf("random %lx\n", number);
}
static long now_us(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000000 + now.tv_nsec / 1000;
}
static long sync_us(void) {
  int file = open("/tmp/log", O_WRONLY | O_CREAT | O_APPEND, 0644);
  write(file, "x", 1);
  long before = now_us();
  fsync(file);
  return now_us() - before;
}

int main(void) {
  static char bytes[1 << 16];
  setlinebuf(stdout);
  int archive = open("archive", O_RDONLY);
  read(archive, bytes, sizeof bytes);
  long count = read(archive, bytes, sizeof bytes);
  work();
  if (fork() == 0) return work(), 0;
  wait(NULL);
  sync_us();
  work();
  printf("%c\n", bytes[count - 1]);
  draw();
  puts("ready");
  sleep(1);
  draw();
  printf("%ld\n", sync_us());
}
