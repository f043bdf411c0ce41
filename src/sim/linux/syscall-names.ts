/** The system calls of x86-64: their numbers, their names, and the arguments that the simulator reads. */

/** In the order of their numbers. After the colon, `i` is a 32-bit argument and `l` a 64-bit one. */
const fromZero = `
read:ill write:ill open:lii close:i stat:ll fstat:il lstat:ll poll:lii lseek:ili mmap:lliiil mprotect:lli munmap:ll
brk:l rt_sigaction:illl rt_sigprocmask:illl rt_sigreturn ioctl:iil pread64:illl pwrite64:illl readv:ili writev:ili
access:li pipe:l select:illll sched_yield mremap:lllil msync:lli mincore:lll madvise:lli shmget:ili shmat:ili
shmctl:iil dup:i dup2:ii pause nanosleep:ll getitimer:il alarm:i setitimer:ill getpid sendfile:iill socket:iii
connect:ili accept:ill sendto:illili recvfrom:illill sendmsg:ili recvmsg:ili shutdown:ii bind:ili listen:ii
getsockname:ill getpeername:ill socketpair:iiil setsockopt:iiili getsockopt:iiill clone:illll fork vfork execve:lll
exit:i wait4:ilil kill:ii uname:l semget:iii semop:ili semctl:iiil shmdt:l msgget msgsnd msgrcv msgctl fcntl:iil
flock:ii fsync:i fdatasync:i truncate:ll ftruncate:il getdents getcwd:ll chdir:l fchdir:i rename:ll mkdir:li rmdir:l
creat:li link:ll unlink:l symlink:ll readlink:lli chmod:li fchmod:ii chown:lii fchown:iii lchown:lii umask:i
gettimeofday:ll getrlimit:il getrusage:il sysinfo:l times:l ptrace getuid syslog getgid setuid:i setgid:i geteuid
getegid setpgid:ii getppid getpgrp setsid setreuid:ii setregid:ii getgroups:il setgroups:il setresuid:iii
getresuid:lll setresgid:iii getresgid:lll getpgid:i setfsuid setfsgid getsid:i capget:ll capset:ll rt_sigpending:l
rt_sigtimedwait:lll rt_sigqueueinfo:iil rt_sigsuspend:l sigaltstack:ll utime:ll mknod:li uselib personality:i ustat
statfs:ll fstatfs:il sysfs getpriority:ii setpriority:iii sched_setparam:il sched_getparam:il sched_setscheduler:iil
sched_getscheduler:i sched_get_priority_max:i sched_get_priority_min:i sched_rr_get_interval:il mlock:ll munlock:ll
mlockall:i munlockall vhangup modify_ldt pivot_root _sysctl prctl:ill arch_prctl:il adjtimex setrlimit:il chroot:l sync
acct settimeofday mount umount2 swapon swapoff reboot sethostname setdomainname iopl ioperm create_module init_module
delete_module get_kernel_syms query_module quotactl nfsservctl getpmsg putpmsg afs_syscall tuxcall security gettid
readahead:i setxattr:lllli lsetxattr:lllli fsetxattr:illli getxattr:llll lgetxattr:llll fgetxattr:illl listxattr:lll
llistxattr:lll flistxattr:ill removexattr:ll lremovexattr:ll fremovexattr:il tkill:ii time:l futex:liilli
sched_setaffinity:iil sched_getaffinity:iil set_thread_area io_setup:il io_destroy:l io_getevents:lllll io_submit:lll
io_cancel:ll get_thread_area lookup_dcookie epoll_create:i epoll_ctl_old epoll_wait_old remap_file_pages getdents64:ili
set_tid_address:l restart_syscall semtimedop:ilil fadvise64:i timer_create:ill timer_settime:iill timer_gettime:il
timer_getoverrun:i timer_delete:i clock_settime clock_gettime:il clock_getres:il clock_nanosleep:iill exit_group:i
epoll_wait:ilii epoll_ctl:iiil tgkill:iii utimes:ll vserver mbind set_mempolicy get_mempolicy mq_open mq_unlink
mq_timedsend mq_timedreceive mq_notify mq_getsetattr kexec_load waitid:iilil add_key request_key keyctl ioprio_set:iii
ioprio_get:ii inotify_init inotify_add_watch:ili inotify_rm_watch:ii migrate_pages openat:ilii mkdirat:ili mknodat:ili
fchownat:iliii futimesat:ill newfstatat:illi unlinkat:ili renameat:ilil linkat:ilili symlinkat:lil readlinkat:illi
fchmodat:ili faccessat:ili pselect6:illlll ppoll:lill unshare set_robust_list:ll get_robust_list:ill splice:ililli
tee:iili sync_file_range:i vmsplice move_pages utimensat:illi epoll_pwait:iliil signalfd:il timerfd_create:ii
eventfd:i fallocate:iill timerfd_settime:iill timerfd_gettime:il accept4:illi signalfd4:illi eventfd2:ii
epoll_create1:i dup3:iii pipe2:li inotify_init1:i preadv:ilil pwritev:ilil rt_tgsigqueueinfo:iiil perf_event_open
recvmmsg:ilii fanotify_init fanotify_mark prlimit64:iill name_to_handle_at open_by_handle_at clock_adjtime syncfs:i
sendmmsg:ilii setns getcpu:ll process_vm_readv process_vm_writev kcmp finit_module sched_setattr sched_getattr
renameat2:ilili seccomp getrandom:lli memfd_create:li kexec_file_load bpf execveat:illli userfaultfd membarrier:i
mlock2:ll copy_file_range:ililli preadv2:ililli pwritev2:ililli pkey_mprotect pkey_alloc pkey_free statx:iliil
io_pgetevents:llllll rseq`;
const from424 = `
pidfd_send_signal:iili io_uring_setup io_uring_enter io_uring_register open_tree move_mount fsopen fsconfig fsmount
fspick pidfd_open:ii clone3 close_range:iii openat2 pidfd_getfd faccessat2:ilii process_madvise epoll_pwait2:ilill
mount_setattr quotactl_fd landlock_create_ruleset landlock_add_rule landlock_restrict_self memfd_secret
process_mrelease futex_waitv set_mempolicy_home_node cachestat fchmodat2 map_shadow_stack futex_wake futex_wait
futex_requeue statmount listmount lsm_get_self_attr lsm_set_self_attr lsm_list_modules mseal`;

export interface Signature {
  readonly name: string;
  /** For each argument, whether it has 32 bits. The upper half of such a register may hold anything. */
  readonly isInt: readonly boolean[];
}

const parse = (list: string, first: number) =>
  list
    .trim()
    .split(/\s+/)
    .map((text, i): readonly [number, Signature] => {
      const [name = '', letters = ''] = text.split(':');
      return [first + i, { name, isInt: Array.from(letters, (letter) => letter === 'i') }];
    });

export const signatures: ReadonlyMap<number, Signature> = new Map([...parse(fromZero, 0), ...parse(from424, 424)]);
