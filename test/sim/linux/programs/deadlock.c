/* A server for stuck-cluster.ts whose two threads take two locks in opposite orders at the third request. */
#include <netinet/in.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

pthread_mutex_t index_lock = PTHREAD_MUTEX_INITIALIZER, log_lock = PTHREAD_MUTEX_INITIALIZER;

void *compact(void *unused) {
  pthread_mutex_lock(&log_lock);
  usleep(20000);
  pthread_mutex_lock(&index_lock);
}

void *idle(void *unused) { pause(); }

void append(void) {
  pthread_t thread;
  pthread_mutex_lock(&index_lock);
  pthread_create(&thread, 0, compact, 0);
  usleep(20000);
  pthread_mutex_lock(&log_lock);
}

int main(int count, char **arguments) {
  struct sockaddr_in address = {AF_INET, htons(7000)};
  int server = socket(AF_INET, SOCK_STREAM, 0), id = atoi(arguments[1]);
  pthread_t thread;
  pthread_create(&thread, 0, idle, 0);
  bind(server, (void *)&address, sizeof address);
  listen(server, 8);
  for (char byte;;) {
    int client = accept(server, 0, 0);
    if (read(client, &byte, 1) == 1) {
      if (byte == '?' && (id += 10) > 30) append();
      dprintf(client, "%d", byte == '?' ? id : 0);
    }
    close(client);
  }
}
