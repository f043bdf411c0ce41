import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/** Makes the servers load the classes of each kind of request: see build.mjs. */
public class Training {
  public static void main(String[] addresses) throws Exception {
    for (String address : addresses) {
      ZooKeeper client = new ZooKeeper(address, 10_000, event -> {});
      while (!client.getState().equals(ZooKeeper.States.CONNECTED)) Thread.sleep(50);
      String path = client.create("/key", new byte[1], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
      client.getData(path, false, null);
      try {
        for (int i = 0; i < 2; i++) client.setData(path, new byte[1], 0);
      } catch (KeeperException.BadVersionException expected) {
        // A refused update has classes of its own.
      }
      client.close();
    }
    System.exit(0);
  }
}
