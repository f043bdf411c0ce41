import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;

/** Arguments: this node's index, and HOST:PORT of each node. The system properties `raft.*` configure Ratis. */
class Server extends Replica {
  private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(0, 1));

  private final ListMachine machine = new ListMachine();
  private final RaftServer server;
  private final DivisionInfo info;
  private final RaftPeerId successor;

  public static void main(String[] arguments) {
    try {
      new Server(Integer.parseInt(arguments[0]), List.of(arguments).subList(1, arguments.length)).serve();
    } catch (Throwable error) {
      exit(error);
    }
  }

  Server(int index, List<String> addresses) throws IOException {
    var peers = new ArrayList<RaftPeer>();
    for (var address : addresses)
      peers.add(RaftPeer.newBuilder().setId("n" + (peers.size() + 1)).setAddress(address).build());
    var own = addresses.get(index).split(":");
    var properties = new RaftProperties();
    properties.set("raft.grpc.server.host", own[0]);
    properties.set("raft.grpc.server.port", own[1]);
    properties.set("raft.server.storage.dir", Path.of("data").toAbsolutePath().toString());
    properties.set("raft.server.read.option", "LINEARIZABLE");
    for (var name : System.getProperties().stringPropertyNames())
      if (name.startsWith("raft.")) properties.set(name, System.getProperty(name));
    server = RaftServer.newBuilder()
        .setServerId(peers.get(index).getId())
        .setGroup(RaftGroup.valueOf(GROUP, peers))
        .setOption(RaftStorage.StartupOption.RECOVER)
        .setProperties(properties)
        .setStateMachine(machine)
        .build();
    server.start();
    info = server.getDivision(GROUP).getInfo();
    successor = peers.get((index + 1) % peers.size()).getId();
  }

  @Override
  boolean isLeader() {
    return info.isLeaderReady();
  }

  @Override
  String commit(String command) throws Exception {
    return submit(command, RaftClientRequest.writeRequestType());
  }

  @Override
  String query(String command) throws Exception {
    return submit(command, RaftClientRequest.readRequestType());
  }

  private String submit(String command, RaftClientRequest.Type type) throws Exception {
    var request = RaftClientRequest.newBuilder()
        .setClientId(ClientId.randomId())
        .setServerId(server.getId())
        .setGroupId(GROUP)
        .setMessage(Message.valueOf(command))
        .setType(type)
        .build();
    var reply = server.submitClientRequestAsync(request).get(TIMEOUT_S, TimeUnit.SECONDS);
    if (!reply.isSuccess()) throw reply.getException();
    return reply.getMessage().getContent().toStringUtf8();
  }

  @Override
  void transferLeadership() throws IOException {
    var request = new TransferLeadershipRequest(ClientId.randomId(), server.getId(), GROUP, 0, successor, 2000);
    var reply = server.transferLeadership(request);
    if (!reply.isSuccess()) throw reply.getException();
  }

  @Override
  String status() {
    // The role and the term can't be read together.
    long term = info.getCurrentTerm();
    var role = isLeader() && info.getCurrentTerm() == term ? "leader" : "follower";
    return "{\"role\":\"" + role + "\",\"term\":" + term + "," + machine.statusFields() + "}";
  }
}
