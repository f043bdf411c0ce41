import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.Executors;

/** Offers a map over HTTP: GET /key reads a register, and PUT /key/value writes it and commits. */
class Registers {
  static void serve(Map<String, String> map, Runnable commit) throws IOException {
    var address = System.getenv().getOrDefault("ADDRESS", "0.0.0.0:8080").split(":");
    var server = HttpServer.create(new InetSocketAddress(address[0], Integer.parseInt(address[1])), 0);
    server.createContext("/", exchange -> {
      var body = handle(map, commit, exchange.getRequestURI().getPath().substring(1).split("/")).getBytes();
      exchange.sendResponseHeaders(200, body.length == 0 ? -1 : body.length);
      if (body.length > 0) exchange.getResponseBody().write(body);
      exchange.close();
    });
    server.setExecutor(Executors.newCachedThreadPool());
    server.start();
  }

  /** The lock and the exit keep a value that is not committed from being read. */
  private static synchronized String handle(Map<String, String> map, Runnable commit, String[] path) {
    try {
      if (path.length == 1) return map.getOrDefault(path[0], "");
      map.put(path[0], path[1]);
      commit.run();
    } catch (Throwable error) {
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
    return "";
  }
}
