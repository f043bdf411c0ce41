import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.apache.ratis.util.LifeCycle.State;
import org.apache.ratis.util.MD5FileUtil;

/** Its own lock keeps it from the folder of snapshots while Ratis replaces that. The lock of `lists` covers the applied index. */
class ListMachine extends BaseStateMachine {
  private final Lists lists = new Lists();
  private final SimpleStateMachineStorage snapshots = new SimpleStateMachineStorage();
  private RaftStorage storage;

  @Override
  public SimpleStateMachineStorage getStateMachineStorage() {
    return snapshots;
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage) throws IOException {
    super.initialize(server, group, storage);
    this.storage = storage;
    snapshots.init(storage);
    reinitialize();
  }

  @Override
  public synchronized void pause() {
    if (getLifeCycle().compareAndTransition(State.RUNNING, State.PAUSING)) getLifeCycle().transition(State.PAUSED);
  }

  @Override
  public synchronized void reinitialize() throws IOException {
    getLifeCycle().transition(State.STARTING);
    // `snapshots` caches its latest one, and older releases of Ratis can't make it read the folder again.
    var onDisk = new SimpleStateMachineStorage();
    onDisk.init(storage);
    var snapshot = onDisk.getLatestSnapshot();
    if (snapshot != null) {
      snapshots.updateLatestSnapshot(snapshot);
      var bytes = Files.readAllBytes(snapshot.getFile().getPath());
      synchronized (lists) {
        lists.load(bytes);
        setLastAppliedTermIndex(snapshot.getTermIndex());
      }
    }
    getLifeCycle().transition(State.RUNNING);
  }

  /** Ratis calls it on the thread that applies entries. The snapshot is durable when it returns. */
  @Override
  public synchronized long takeSnapshot() throws IOException {
    if (getLifeCycleState() != State.RUNNING) return RaftLog.INVALID_LOG_INDEX;
    var last = getLastAppliedTermIndex();
    var file = snapshots.getSnapshotFile(last.getTerm(), last.getIndex());
    try (var output = new AtomicFileOutputStream(file)) {
      output.write(lists.save());
    }
    var checksum = MD5FileUtil.computeAndSaveMd5ForFile(file);
    try (var folder = FileChannel.open(file.toPath().getParent())) {
      folder.force(true);
    }
    snapshots.updateLatestSnapshot(new SingleFileSnapshotInfo(new FileInfo(file.toPath(), checksum), last));
    return last.getIndex();
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    var entry = transaction.getLogEntry();
    synchronized (lists) {
      var result = lists.execute(entry.getStateMachineLogEntry().getLogData().toStringUtf8());
      updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
      return CompletableFuture.completedFuture(Message.valueOf(result));
    }
  }

  @Override
  public CompletableFuture<Message> query(Message request) {
    return CompletableFuture.completedFuture(Message.valueOf(lists.execute(request.getContent().toStringUtf8())));
  }

  /** The service never closes Ratis, so Ratis has given up. */
  @Override
  public void close() {
    Replica.exit(new IllegalStateException("Ratis has closed the state machine"));
  }

  String statusFields() {
    synchronized (lists) {
      return "\"applied\":" + getLastAppliedTermIndex().getIndex() + ",\"digest\":" + lists.digest();
    }
  }
}
