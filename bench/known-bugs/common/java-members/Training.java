import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Runs two members until they have committed an entry, so that the JVM can archive their classes. Arguments: their addresses. */
class Training {
  public static void main(String[] addresses) {
    try {
      var servers = List.of(start("first", addresses[0], addresses), start("second", addresses[1], addresses));
      while (servers.stream().noneMatch(server -> server.respond("append/key/1").code() == 200)) Thread.sleep(100);
      servers.get(0).respond("snapshot");
      servers.get(0).serve();
      new URL("http://" + System.getenv("ADDRESS") + "/status").openStream().readAllBytes();
      System.exit(0);
    } catch (Throwable error) {
      Replica.exit(error);
    }
  }

  private static Server start(String folder, String own, String[] addresses) throws Exception {
    return new Server(Files.createDirectory(Path.of(folder).toAbsolutePath()), own, List.of(addresses));
  }
}
