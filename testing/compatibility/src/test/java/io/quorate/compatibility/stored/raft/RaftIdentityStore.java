package io.quorate.compatibility.stored.raft;

import static java.util.Objects.requireNonNull;

import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.core.wal.FileSystemDisk;
import io.quorate.raft.internal.storage.NodeIdentity;
import java.io.IOException;

/** The file that identifies the owner of a Raft node's directory. */
public final class RaftIdentityStore implements Store {
  @Override
  public void read(Fixture fixture) throws IOException {
    var disk = new FileSystemDisk(fixture.directory);
    NodeIdentity identity = requireNonNull(NodeIdentity.read(disk));
    fixture.report(identity.cluster(), identity.node(), identity.directory());
    fixture.reportFailure("same node", () -> NodeIdentity.check(disk, "shop", 17));
    fixture.reportFailure("other node", () -> NodeIdentity.check(disk, "shop", 18));
  }
}
