import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;

class Server extends Member {
  private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(0, 1));
  private static final int COMMAND_TIMEOUT_MS = 2000;
  /** A node that misses about 40 writes needs a snapshot. */
  private static final Map<String, String> SETTINGS = Map.of(
      "raft.server.rpc.timeout.min", "500ms",
      "raft.server.rpc.timeout.max", "1000ms",
      "raft.server.leaderelection.leader.step-down.wait-time", "1s",
      "raft.server.snapshot.auto.trigger.enabled", "true",
      "raft.server.snapshot.auto.trigger.threshold", "50",
      "raft.server.snapshot.creation.gap", "1",
      "raft.server.snapshot.retention.file.num", "3",
      "raft.server.log.segment.size.max", "1KB",
      "raft.server.log.purge.gap", "1",
      "raft.server.log.purge.upto.snapshot.index", "true");

  private final ListMachine machine = new ListMachine();
  private final RaftServer server;
  private final RaftServer.Division division;

  Server(Path folder, String own, List<String> firstMembers) throws IOException {
    var properties = new RaftProperties();
    SETTINGS.forEach(properties::set);
    properties.set("raft.grpc.server.host", own.split(":")[0]);
    properties.set("raft.grpc.server.port", own.split(":")[1]);
    properties.set("raft.server.storage.dir", folder.resolve("data").toString());
    server = RaftServer.newBuilder()
        .setServerId(peer(own).getId())
        .setGroup(RaftGroup.valueOf(GROUP, firstMembers.stream().map(Server::peer).toList()))
        .setOption(RaftStorage.StartupOption.RECOVER)
        .setProperties(properties)
        .setStateMachine(machine)
        .build();
    server.start();
    division = server.getDivision(GROUP);
  }

  private static RaftPeer peer(String address) {
    return RaftPeer.newBuilder().setId(address.replace(':', '_')).setAddress(address).build();
  }

  private static Message await(CompletableFuture<RaftClientReply> future) throws Exception {
    var reply = future.get(TIMEOUT_S, TimeUnit.SECONDS);
    if (!reply.isSuccess()) throw new IOException(reply.getException());
    return reply.getMessage();
  }

  private List<RaftPeer> members() {
    return List.copyOf(division.getRaftConf().getCurrentPeers());
  }

  @Override
  boolean isLeader() {
    return division.getInfo().isLeaderReady();
  }

  @Override
  String commit(String command) throws Exception {
    var request = RaftClientRequest.newBuilder()
        .setClientId(ClientId.randomId())
        .setServerId(server.getId())
        .setGroupId(GROUP)
        .setMessage(Message.valueOf(command))
        .setType(RaftClientRequest.writeRequestType())
        .build();
    return await(server.submitClientRequestAsync(request)).getContent().toStringUtf8();
  }

  @Override
  void setMember(String address, boolean isMember) throws Exception {
    var current = members();
    var wanted = new ArrayList<>(current);
    wanted.remove(peer(address));
    if (isMember) wanted.add(peer(address));
    var change = SetConfigurationRequest.Arguments.newBuilder()
        .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
        .setServersInCurrentConf(current)
        .setServersInNewConf(wanted)
        .build();
    await(server.setConfigurationAsync(new SetConfigurationRequest(ClientId.randomId(), server.getId(), GROUP, 0, change)));
  }

  @Override
  void takeSnapshot() throws Exception {
    await(server.snapshotManagementAsync(
        SnapshotManagementRequest.newCreate(ClientId.randomId(), server.getId(), GROUP, 0, COMMAND_TIMEOUT_MS)));
  }

  @Override
  void transferLeadership() throws Exception {
    var others = members().stream().map(RaftPeer::getId).filter(id -> !id.equals(server.getId())).toList();
    if (others.isEmpty()) throw new IOException("there is no other member");
    var successor = others.get(ThreadLocalRandom.current().nextInt(others.size()));
    await(server.transferLeadershipAsync(
        new TransferLeadershipRequest(ClientId.randomId(), server.getId(), GROUP, 0, successor, COMMAND_TIMEOUT_MS)));
  }

  @Override
  String status() {
    // The role and the term can't be read together.
    long term = division.getInfo().getCurrentTerm();
    var role = isLeader() && division.getInfo().getCurrentTerm() == term ? "leader" : "follower";
    var voters = members().stream().map(peer -> '"' + peer.getAddress() + '"').toList();
    return "{\"role\":\"" + role + "\",\"term\":" + term + ",\"voters\":" + voters + "," + machine.statusFields() + "}";
  }
}
