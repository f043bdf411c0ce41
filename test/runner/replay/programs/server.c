#include <netinet/in.h>
#include <pthread.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

static int last;
static char about[8192];

static void *serve(void *connection) {
  int fd = (long)connection;
  char request[4096];
  read(fd, request, sizeof request);
  int next = last + 1;
  usleep(5000);
  last = next;
  dprintf(fd, "HTTP/1.1 200 OK\r\nConnection: close\r\nAbout: %s\r\nContent-Length: 9\r\n\r\n%9d", about, next);
  close(fd);
  return 0;
}

int main(int argc, char **argv) {
  struct stat copy, conf;
  if (stat("/nodes/n1/server.c", &copy) != 0 || stat("ids.conf", &conf) != 0) return 1;
  last = (copy.st_mtime + copy.st_mode + conf.st_size + conf.st_ino) % 1000;
  snprintf(about, sizeof about, "%s", argv[0]);
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in address = {AF_INET, htons(8080)};
  bind(listener, (void *)&address, sizeof address);
  listen(listener, 64);
  for (;;) {
    pthread_t thread;
    pthread_create(&thread, 0, serve, (void *)(long)accept(listener, 0, 0));
    pthread_detach(thread);
  }
}
