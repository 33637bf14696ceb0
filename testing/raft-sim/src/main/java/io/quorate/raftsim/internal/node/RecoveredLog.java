package io.quorate.raftsim.internal.node;

import io.quorate.raftsim.internal.disk.StoredLog;
import io.quorate.raftsim.internal.disk.WalDisk;
import java.io.IOException;

/** Reads the log that a node has recovered from its disk at startup. */
final class RecoveredLog {
  private RecoveredLog() {}

  static StoredLog entries(WalDisk.Opened opened) throws IOException {
    StoredLog found = new StoredLog();
    long base = opened.restored().log().baseIndex();
    found.resetTo(base, opened.restored().log().baseTerm());
    long last = opened.restored().log().lastIndex();
    if (last > base) {
      opened.store().range(base + 1, last).read().forEach(found::append);
    }
    return found;
  }
}
