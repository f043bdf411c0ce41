import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Arguments: this node's index, and HOST:PORT of each node. The system property `snapshotS` is the time between snapshots. */
class Server extends Replica {
  private final ListMachine machine = new ListMachine();
  private final Node node;

  public static void main(String[] arguments) {
    try {
      new Server(Integer.parseInt(arguments[0]), List.of(arguments).subList(1, arguments.length)).serve();
    } catch (Throwable error) {
      exit(error);
    }
  }

  Server(int index, List<String> addresses) {
    var options = new NodeOptions();
    options.setFsm(machine);
    options.setInitialConf(JRaftUtils.getConfiguration(String.join(",", addresses)));
    options.setLogUri(Path.of("log").toAbsolutePath().toString());
    options.setRaftMetaUri(Path.of("meta").toAbsolutePath().toString());
    options.setSnapshotUri(Path.of("snapshots").toAbsolutePath().toString());
    options.setSnapshotIntervalSecs(Integer.getInteger("snapshotS", options.getSnapshotIntervalSecs()));
    options.getRaftOptions().setSyncMeta(true);
    node = new RaftGroupService("lists", JRaftUtils.getPeerId(addresses.get(index)), options).start();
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
  String query(String command) throws Exception {
    var result = new ListMachine.Result();
    node.readIndex(new byte[0], new ReadIndexClosure() {
      @Override
      public void run(Status status, long index, byte[] context) {
        if (status.isOk()) result.complete(machine.lists.execute(command));
        else result.run(status);
      }
    });
    return result.get(TIMEOUT_S, TimeUnit.SECONDS);
  }

  @Override
  void transferLeadership() throws IOException {
    var status = node.transferLeadershipTo(PeerId.ANY_PEER);
    if (!status.isOk()) throw new IOException(status.toString());
  }

  @Override
  String status() {
    long term = machine.leaderTerm;
    var role = term > 0 ? "\"role\":\"leader\",\"term\":" + term : "\"role\":\"follower\"";
    // JRaft's applied index moves after the state does, so this counts the appends instead.
    synchronized (machine.lists) {
      return "{" + role + ",\"applied\":" + machine.lists.size() + ",\"digest\":" + machine.lists.digest() + "}";
    }
  }
}
