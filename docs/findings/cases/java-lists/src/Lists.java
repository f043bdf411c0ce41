import java.util.TreeMap;

/** The replicated state. A command is `append/KEY/ELEMENT` or `read/KEY`, and its result is JSON. */
class Lists {
  private final TreeMap<String, String> lists = new TreeMap<>();

  synchronized String execute(String command) {
    var words = command.split("/");
    if (words[0].equals("read")) return lists.containsKey(words[1]) ? "[" + lists.get(words[1]) + "]" : "null";
    lists.merge(words[1], words[2], (list, element) -> list + "," + element);
    return "null";
  }

  /** The number of elements in all lists. */
  synchronized int size() {
    return lists.values().stream().mapToInt(list -> list.split(",").length).sum();
  }

  synchronized int digest() {
    return lists.hashCode();
  }

  synchronized byte[] save() {
    var text = new StringBuilder();
    lists.forEach((key, list) -> text.append(key + "=" + list + "\n"));
    return text.append("end").toString().getBytes();
  }

  synchronized void load(byte[] snapshot) {
    var lines = new String(snapshot).split("\n", -1);
    if (!lines[lines.length - 1].equals("end"))
      throw new IllegalStateException("the snapshot is incomplete: it has " + snapshot.length + " bytes");
    lists.clear();
    for (int i = 0; i < lines.length - 1; i++) {
      var pair = lines[i].split("=");
      lists.put(pair[0], pair[1]);
    }
  }
}
