// A server for stuck-cluster.ts whose two threads take two locks in opposite orders at the third request.
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

public class Deadlock {
  static final Object index = new Object();
  static final ReentrantLock log = new ReentrantLock();

  static void compact() {
    log.lock();
    synchronized (index) {
      log.unlock();
    }
  }

  static void append() throws Exception {
    synchronized (index) {
      new Thread(Deadlock::compact, "compactor").start();
      while (!log.isLocked()) Thread.sleep(10);
      log.lock();
    }
  }

  static void idle() {
    while (true) LockSupport.park();
  }

  public static void main(String[] arguments) throws Exception {
    int id = Integer.parseInt(arguments[0]);
    new Thread(Deadlock::idle, "idle").start();
    for (ServerSocket server = new ServerSocket(7000); ; ) {
      try (Socket client = server.accept()) {
        int request = client.getInputStream().read();
        if (request == '?' && (id += 10) > 30) append();
        if (request >= 0) client.getOutputStream().write(Integer.toString(request == '?' ? id : 0).getBytes());
      }
    }
  }
}
