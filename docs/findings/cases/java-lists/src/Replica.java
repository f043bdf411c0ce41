import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.Executors;

/** Offers replicated lists over HTTP, with a command as the path. After the status 421, nothing has happened. */
abstract class Replica {
  static final int TIMEOUT_S = 5;

  abstract boolean isLeader();

  /** Executes a command through the log. */
  abstract String commit(String command) throws Exception;

  /** The library's linearizable read, which any node may serve. Without one, reads go through the log. */
  String query(String command) throws Exception {
    return commit(command);
  }

  abstract void transferLeadership() throws Exception;

  abstract String status();

  /** The library's threads would keep a failed process alive. */
  static void exit(Throwable error) {
    error.printStackTrace();
    Runtime.getRuntime().halt(1);
  }

  void serve() throws IOException {
    System.setProperty("sun.net.httpserver.nodelay", "true");
    var address = System.getenv().getOrDefault("ADDRESS", "0.0.0.0:8080").split(":");
    var server = HttpServer.create(new InetSocketAddress(address[0], Integer.parseInt(address[1])), 0);
    server.createContext("/", this::handle);
    server.setExecutor(Executors.newCachedThreadPool());
    server.start();
  }

  record Response(int code, String body) {}

  private void handle(HttpExchange exchange) throws IOException {
    var response = respond(exchange.getRequestURI().getPath().substring(1));
    var body = response.body.getBytes();
    try (exchange) {
      exchange.sendResponseHeaders(response.code, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  Response respond(String path) {
    try {
      if (path.equals("status")) return new Response(200, status());
      if (path.startsWith("query/")) return new Response(200, query(path.replaceFirst("query", "read")));
      if (!isLeader()) return new Response(421, "not the leader");
      if (!path.equals("transfer")) return new Response(200, commit(path));
      transferLeadership();
      return new Response(200, "null");
    } catch (Exception error) {
      // Even "not the leader" is indefinite here: a deposed leader's entry may still be committed.
      return new Response(503, error.toString());
    }
  }
}
