import org.h2.mvstore.MVStore;

/** Registers in MVStore, with a commit and a sync after each write. */
class MvStoreServer {
  public static void main(String[] arguments) throws Exception {
    var store = new MVStore.Builder().fileName("registers.db").autoCommitDisabled().open();
    Registers.serve(store.openMap("registers"), () -> {
      store.commit();
      store.sync();
    });
  }
}
