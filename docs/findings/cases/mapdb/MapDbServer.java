import org.mapdb.DBMaker;
import org.mapdb.Serializer;

/** Registers in MapDB, with transactions. */
class MapDbServer {
  public static void main(String[] arguments) throws Exception {
    var db = DBMaker.fileDB("registers.db").transactionEnable().make();
    var map = db.hashMap("registers", Serializer.STRING, Serializer.STRING).createOrOpen();
    db.commit();
    Registers.serve(map, db::commit);
  }
}
