package io.quorate.compatibility.stored.raft;

import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * An {@code addresses.json} with {@code configured} and {@code writer}. An operator has added two
 * learners: node 2, which had another address in the configuration, and node 3, which had none. A
 * changed configuration ends the first override only with {@code configured}, and the second only
 * with both fields.
 */
public final class StoredAddresses implements Store {
  private static final List<String> NAMES = List.of("own", "configured 2", "added 2", "added 3");

  @Override
  public void read(Fixture fixture) throws Exception {
    Path directory = fixture.directory;
    // Another program may be using the stored ports, so they are replaced.
    List<String> then = Files.readAllLines(directory.resolve("ports.txt"));
    var now =
        List.of(
            GrpcNode.freeAddress(),
            GrpcNode.freeAddress(),
            GrpcNode.freeAddress(),
            GrpcNode.freeAddress());
    Path file = directory.resolve("node/addresses.json");
    String stored =
        Pattern.compile("127\\.0\\.0\\.1:\\d+")
            .matcher(Files.readString(file))
            .replaceAll(old -> now.get(then.indexOf(old.group())).toString());
    var same = Map.of(1L, now.get(0), 2L, now.get(1));
    var changed = Map.of(1L, now.get(0), 2L, GrpcNode.freeAddress(), 3L, GrpcNode.freeAddress());
    Map<String, String> names = new HashMap<>();
    changed.forEach((id, address) -> names.put(address.toString(), "newly configured " + id));
    now.forEach(address -> names.put(address.toString(), NAMES.get(now.indexOf(address))));
    for (var table : List.of(changed, same)) {
      Files.writeString(file, stored);
      try (var node = new GrpcNode(1, directory.resolve("node"), table)) {
        node.lead();
        var members = node.operator().status().members();
        fixture.report(
            "with %s configuration the addresses are %s"
                .formatted(
                    table == same ? "the same" : "a changed",
                    members.stream().map(member -> names.get(member.address())).toList()));
      }
    }
  }
}
