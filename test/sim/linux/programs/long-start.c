/* A long start, with state in private and shared memory. The fork ends it. With an argument it is not exact. */
#include <fcntl.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

int main(int count, char **arguments) {
  int file = open("/tmp/counter", O_RDWR | O_CREAT, 0644), stored;
  ftruncate(file, 4096);
  int *counter = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  long noise = 0;
  if (count > 1) __asm__ volatile("rdrand %0" : "=r"(noise));
  for (int i = 0; i < 600; i++) lseek(-1, noise, SEEK_SET), ++*counter;
  char letter, *mapped = mmap(NULL, 1, PROT_READ, MAP_PRIVATE, open("mapped", O_RDONLY), 0);
  read(open("read", O_RDONLY), &letter, 1);
  volatile char copied = *mapped;
  if (fork() == 0) return ++*counter;
  wait(NULL);
  pread(file, &stored, sizeof stored, 0);
  printf("%c %c %d %d\n", letter, copied, *counter, stored);
}
