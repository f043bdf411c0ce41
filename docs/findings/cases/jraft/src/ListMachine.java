import static java.nio.file.StandardOpenOption.*;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

class ListMachine extends StateMachineAdapter {
  private static final String FILE = "lists";

  final Lists lists = new Lists();
  /** 0 unless this node leads. */
  volatile long leaderTerm;

  static class Result extends CompletableFuture<String> implements Closure {
    @Override
    public void run(Status status) {
      if (!status.isOk()) completeExceptionally(new IOException(status.toString()));
    }
  }

  @Override
  public void onApply(Iterator entries) {
    for (; entries.hasNext(); entries.next()) {
      var value = lists.execute(StandardCharsets.UTF_8.decode(entries.getData().duplicate()).toString());
      if (entries.done() instanceof Result result) result.complete(value);
    }
  }

  @Override
  public void onSnapshotSave(SnapshotWriter writer, Closure done) {
    try {
      Files.write(Path.of(writer.getPath(), FILE), lists.save(), CREATE, TRUNCATE_EXISTING, WRITE, SYNC);
      writer.addFile(FILE);
      done.run(Status.OK());
    } catch (IOException error) {
      done.run(new Status(RaftError.EIO, "%s", error));
    }
  }

  @Override
  public boolean onSnapshotLoad(SnapshotReader reader) {
    try {
      lists.load(Files.readAllBytes(Path.of(reader.getPath(), FILE)));
      return true;
    } catch (IOException | IllegalStateException error) {
      error.printStackTrace();
      return false;
    }
  }

  @Override
  public void onLeaderStart(long term) {
    leaderTerm = term;
  }

  @Override
  public void onLeaderStop(Status status) {
    leaderTerm = 0;
  }

  /** A node does nothing more after an error. */
  @Override
  public void onError(RaftException error) {
    Replica.exit(error);
  }
}
