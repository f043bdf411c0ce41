#include "check.h"
#include <dirent.h>
#include <sys/file.h>
#include <sys/inotify.h>
#include <sys/statfs.h>
#include <sys/sysmacros.h>
#include <sys/time.h>
#include <sys/xattr.h>
#include <utime.h>

CASE(trailing_slashes) {
  struct stat s;
  mkdir("d", 0777), close(creat("f", 0666)), symlink("d", "to-d"), symlink("f/", "to-f"), symlink("none/", "to-none");
  SHOW(rmdir("to-d/")), SHOW(unlink("to-d/")), SHOW(rename("to-d/", "x")), SHOW(unlink("f/")), SHOW(rename("f/", "x"));
  SHOW(lstat("to-d/", &s)), SHOW(S_ISDIR(s.st_mode)), SHOW(stat("to-f", &s)), SHOW(mkdir("f/", 0777));
  SHOW(creat("to-f", 0666)), SHOW(creat("to-none", 0666)), SHOW(creat("f/", 0666)), SHOW(mkdir("to-none/", 0777));
  SHOW(link("f", "new/")), SHOW(symlink("f", "new/")), SHOW(mknod("new/", 0666, 0)), SHOW(rename("f", "new/"));
  SHOW(rmdir("d/..")), SHOW(unlink("d/.")), SHOW(rename("d/", "e/")), mkdir("e/in", 0777), SHOW(rename("e/in", "e"));
  mkdir("\xff", 0777), OK(creat("\xff/\xc3\xa4", 0666)), SHOW(unlinkat(open("\xff", 0), "\xc3\xa4", 0));
}

CASE(calls_at_directories) {
  struct stat s;
  mkdir("d", 0777);
  int d = RAW_OK(open, "d", O_DIRECTORY), fd = RAW_OK(creat, "d/f", 0666);
  SHOW(symlinkat("f", d, "link")), SHOW(readlinkat(d, "link", buffer, 9)), SHOW(mknodat(d, "fifo", S_IFIFO | 0666, 0));
  SHOW(linkat(d, "link", d, "same", 0)), SHOW(linkat(d, "link", d, "hard", AT_SYMLINK_FOLLOW)), SHOW(linkat(d, "f", d, "x", 1));
  RAW(renameat, d, "same", AT_FDCWD, "moved"), RAW(lstat, "moved", &s), SHOW(s.st_mode), RAW(stat, "moved", &s);
  RAW(fchmodat, d, "link", 0640), RAW(fstat, fd, &s), SHOW(s.st_mode), SHOW(s.st_nlink), SHOW(fstatat(d, "f", &s, 1));
  RAW(faccessat, d, "f", X_OK), RAW(faccessat2, AT_FDCWD, "moved", F_OK, AT_SYMLINK_NOFOLLOW), RAW(faccessat, d, "f", 8);
  RAW(mknod, "node", S_IFSOCK | 0666, 0), RAW(mknod, "other", S_IFDIR, 0), SHOW(unlinkat(d, "f", 1)), SHOW(openat(-1, "", 0));
  SHOW(chown("moved", -1, -1)), SHOW(lchown("moved", -1, -1)), SHOW(fchownat(d, "f", geteuid(), -1, 0));
  fchmod(fd, 06755), SHOW(fchown(fd, -1, -1)), fstat(fd, &s), SHOW(s.st_mode);
  SHOW(fstatfs(d, &(struct statfs){0})), SHOW(fstatfs(-1, &(struct statfs){0}));
  fd = open("d/f", O_PATH | O_RDWR | O_TRUNC), SHOW(fcntl(fd, F_GETFL)), SHOW(fchmod(fd, 0)), SHOW(lseek(fd, 0, 0));
  SHOW(flock(fd, LOCK_SH)), SHOW(fsync(fd)), SHOW(ftruncate(fd, 0)), SHOW(fstat(fd, &s)), OK(dup(fd));
  stat("/dev/null", &s), SHOW(s.st_rdev);
}

CASE(statx_like_stat) {
  struct stat s;
  struct statx x;
  int fd = creat("a", 0640);
  write(fd, "abc", 3), futimens(fd, (struct timespec[]){{1, 2}, {3, 4}}), fstat(fd, &s);
  RAW(statx, fd, "", AT_EMPTY_PATH, STATX_BASIC_STATS, &x), SHOW(x.stx_mask & STATX_BASIC_STATS), SHOW(x.stx_mode), SHOW(x.stx_nlink);
  SHOW(x.stx_size), SHOW(x.stx_atime.tv_nsec), SHOW(x.stx_mtime.tv_sec), SHOW(x.stx_ctime.tv_sec == s.st_ctime);
  SHOW(x.stx_ino == s.st_ino && x.stx_uid == s.st_uid && x.stx_gid == s.st_gid && x.stx_blksize == s.st_blksize);
  SHOW(makedev(x.stx_dev_major, x.stx_dev_minor) == s.st_dev), RAW(statx, AT_FDCWD, "none", 0, 0, &x);
  RAW(statx, AT_FDCWD, "/dev/null", 0, STATX_BASIC_STATS, &x), SHOW(x.stx_rdev_major), SHOW(x.stx_rdev_minor);
}

CASE(file_times) {
  struct stat s;
  int fd = creat("a", 0666);
#define TIMES stat("a", &s), printf("%ld.%09ld %ld.%09ld\n", s.st_atime, s.st_atim.tv_nsec, s.st_mtime, s.st_mtim.tv_nsec)
  struct timespec exact[] = {{1700000000, 999999998}, {1700000000, 999999999}};
  struct timeval coarse[] = {{5, 6}, {7, 8}};
  SHOW(futimens(fd, exact)), TIMES, RAW(utimes, "a", coarse), TIMES, RAW(utime, "a", &(struct utimbuf){1, 2}), TIMES;
  RAW(futimesat, AT_FDCWD, "a", coarse), TIMES, coarse[0].tv_usec = 1000000, RAW(utimes, "a", coarse);
  close(open("a", O_WRONLY | O_TRUNC)), stat("a", &s), SHOW(s.st_mtime > 1000);
}

CASE(extended_attributes) {
  int fd = creat("a", 0666);
  NEEDS(setxattr("a", "user.a", "one", 3, 0) == 0 && listxattr("a", NULL, 0) == 7);
  symlink("a", "link");
  SHOW(setxattr("link", "user.a", "x", 1, XATTR_CREATE)), SHOW(fsetxattr(fd, "user.b", "", 0, XATTR_REPLACE));
  SHOW(lsetxattr("link", "user.b", "x", 1, 0)), SHOW(getxattr("link", "user.a", NULL, 0)), SHOW(lgetxattr("link", "user.a", NULL, 0));
  SHOW(fgetxattr(fd, "user.a", buffer, 2)), SHOW(fgetxattr(fd, "user.a", buffer, 3)), puts(buffer);
  SHOW(listxattr("link", buffer, 99)), puts(buffer), SHOW(llistxattr("link", buffer, 99)), SHOW(flistxattr(fd, buffer, 1));
  SHOW(lremovexattr("link", "user.a")), SHOW(removexattr("link", "user.a")), SHOW(fremovexattr(fd, "user.a"));
  SHOW(setxattr("a", "unknown.a", "", 0, 0));
}

static void show_events(int fd) {
  long length = read(fd, buffer, 4096);
  for (char *at = buffer; at < buffer + length;) {
    struct inotify_event *event = (void *)at;
    printf("watch %d: %#x %d %s\n", event->wd, event->mask, event->cookie != 0, event->len ? event->name : "");
    at += sizeof *event + event->len;
  }
}
CASE(inotify) {
  int fd = OK(inotify_init1(IN_NONBLOCK)), changes = IN_ALL_EVENTS & ~(IN_OPEN | IN_ACCESS | IN_CLOSE_NOWRITE);
  RAW_OK(inotify_init), mkdir("d", 0777), SHOW(inotify_add_watch(fd, "d", changes)), SHOW(inotify_add_watch(fd, "none", changes));
  SHOW(read(fd, buffer, 99));
  int file = open("d/a", O_CREAT | O_WRONLY, 0666);
  write(file, "x", 1), write(file, "y", 1), close(file), SHOW(NOW(fd)), SHOW(read(fd, buffer, 16)), show_events(fd);
  chmod("d/a", 0600), mkdir("d/e", 0777), rename("d/a", "d/b"), rmdir("d/e"), rename("d/b", "c"), show_events(fd);
  SHOW(inotify_add_watch(fd, "c", IN_ONLYDIR | IN_MODIFY)), SHOW(inotify_add_watch(fd, "c", IN_MOVE_SELF | IN_DELETE_SELF));
  rename("c", "moved"), unlink("moved"), show_events(fd);
  SHOW(inotify_rm_watch(fd, 1)), SHOW(inotify_rm_watch(fd, 1)), show_events(fd);
}

CASE(proc_files) {
  char own[4096];
  readlink("/proc/self/cwd", buffer, 4096), SHOW(strcmp(buffer, getcwd(own, sizeof own)));
  SHOW(access("/proc/thread-self/stat", R_OK)), SHOW(read(open("/proc/sys/kernel/random/uuid", 0), buffer, 99));
  SHOW(read(open("/proc/sys/kernel/random/boot_id", 0), buffer, 99));
  int closed = dup2(1, 77), listed = 0;
  DIR *descriptors = opendir("/proc/self/fd");
  close(closed), dup2(1, 78);
  for (struct dirent *entry; (entry = readdir(descriptors));)
    listed += (strcmp(entry->d_name, "77") == 0) + 2 * (strcmp(entry->d_name, "78") == 0);
  SHOW(listed);
  memset(buffer, 0, 4096), read(open("/proc/self/limits", 0), buffer, 105), puts(buffer);
}
