/* Copies the file `library` to /tmp and loads it, as Netty does. Built with -DVALUE, it is that library. */
#ifdef VALUE
int value(void) { return VALUE; }
#else
#include <dlfcn.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/mman.h>
#include <unistd.h>

int main(void) {
  static char bytes[1 << 16];
  setlinebuf(stdout);
  long count = read(open("library", O_RDONLY), bytes, sizeof bytes);
  write(open("/tmp/unpacked.so", O_WRONLY | O_CREAT, 0755), bytes, count);
  int (*value)(void) = dlsym(dlopen("/tmp/unpacked.so", RTLD_NOW), "value");
  unlink("/tmp/unpacked.so");
  for (int i = 0; i < 600; i++) close(-1);
  puts("ready");
  sleep(1);
  madvise((void *)((long)value & -4096), 4096, MADV_DONTNEED);
  printf("%d\n", value());
}
#endif
