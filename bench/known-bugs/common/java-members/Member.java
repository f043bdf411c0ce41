import java.nio.file.Path;
import java.util.List;

/** A replica with an administrator's commands. Arguments: its own HOST:PORT, and those of the first members, if it is one. */
abstract class Member extends Replica {
  /** Does nothing if the configuration is already as wanted. */
  abstract void setMember(String address, boolean isMember) throws Exception;

  abstract void takeSnapshot() throws Exception;

  public static void main(String[] arguments) {
    try {
      new Server(Path.of("").toAbsolutePath(), arguments[0], List.of(arguments).subList(1, arguments.length)).serve();
    } catch (Throwable error) {
      exit(error);
    }
  }

  @Override
  Response respond(String path) {
    var words = path.split("/");
    try {
      switch (words[0]) {
        case "snapshot" -> takeSnapshot();
        case "add", "remove" -> {
          if (!isLeader()) return new Response(421, "not the leader");
          // The configuration of a leader may be outdated, or not committed yet.
          commit("read/none");
          setMember(words[1], words[0].equals("add"));
          commit("read/none");
        }
        default -> {
          return super.respond(path);
        }
      }
      return new Response(200, "null");
    } catch (Exception error) {
      return new Response(503, error.toString());
    }
  }
}
