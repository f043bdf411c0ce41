import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

class Server extends Member {
  private final ListMachine machine = new ListMachine();
  private final Node node;

  Server(Path folder, String own, List<String> firstMembers) {
    var options = new NodeOptions();
    options.setFsm(machine);
    options.setInitialConf(JRaftUtils.getConfiguration(String.join(",", firstMembers)));
    options.setLogUri(folder.resolve("log").toString());
    options.setRaftMetaUri(folder.resolve("meta").toString());
    options.setSnapshotUri(folder.resolve("snapshots").toString());
    options.setSnapshotIntervalSecs(2);
    // The default of five minutes is meant for large snapshots.
    options.setRpcInstallSnapshotTimeout(options.getRpcDefaultTimeout());
    options.getRaftOptions().setSyncMeta(true);
    node = new RaftGroupService("lists", JRaftUtils.getPeerId(own), options).start();
  }

  private static void check(Status status) throws IOException {
    if (!status.isOk()) throw new IOException(status.toString());
  }

  private static void await(Consumer<Closure> action) throws Exception {
    var status = new CompletableFuture<Status>();
    action.accept(status::complete);
    check(status.get(TIMEOUT_S, TimeUnit.SECONDS));
  }

  @Override
  boolean isLeader() {
    return machine.leaderTerm > 0;
  }

  @Override
  String commit(String command) throws Exception {
    var result = new ListMachine.Result();
    node.apply(new Task(ByteBuffer.wrap(command.getBytes()), result));
    return result.get(TIMEOUT_S, TimeUnit.SECONDS);
  }

  @Override
  void setMember(String address, boolean isMember) throws Exception {
    var peer = JRaftUtils.getPeerId(address);
    if (node.listPeers().contains(peer) == isMember) return;
    await(isMember ? done -> node.addPeer(peer, done) : done -> node.removePeer(peer, done));
  }

  @Override
  void takeSnapshot() throws Exception {
    await(node::snapshot);
  }

  @Override
  void transferLeadership() throws IOException {
    check(node.transferLeadershipTo(PeerId.ANY_PEER));
  }

  /** A follower of this release tells neither its term nor its members. `applied` counts appends, which move with the digest. */
  @Override
  String status() {
    long term = machine.leaderTerm;
    var role = term > 0 ? "\"leader\",\"term\":" + term : "\"follower\"";
    synchronized (machine.lists) {
      return "{\"role\":" + role + ",\"applied\":" + machine.lists.size() + ",\"digest\":" + machine.lists.digest() + "}";
    }
  }
}
