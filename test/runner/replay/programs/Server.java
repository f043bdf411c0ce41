import java.io.File;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;

public class Server implements Runnable {
  static final File jar = new File(System.getProperty("java.class.path"));
  static volatile long last = jar.lastModified() / 1000 % 1000;
  Socket connection;

  public void run() {
    try (Socket socket = connection) {
      socket.getInputStream().read(new byte[4096]);
      long next = last + 1;
      Thread.sleep(5);
      last = next;
      StringBuilder response = new StringBuilder("HTTP/1.1 200 OK\r\nConnection: close\r\nAbout: ");
      response.append(jar).append(System.getProperty("user.name")).append("\r\n\r\n").append(next);
      socket.getOutputStream().write(response.toString().getBytes());
    } catch (IOException | InterruptedException error) {
      error.printStackTrace();
    }
  }

  public static void main(String[] arguments) throws IOException {
    ServerSocket listener = new ServerSocket(8080);
    while (true) {
      Server server = new Server();
      server.connection = listener.accept();
      new Thread(server).start();
    }
  }
}
