package io.quorate.testkit.log;

import io.quorate.core.wal.WalConfig;
import io.quorate.core.wal.WalRecord;
import io.quorate.core.wal.WriteAheadLog;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Reads and rewrites the records of a write-ahead log, to corrupt one while keeping its checksum
 * valid.
 */
final class WalContents {
  private WalContents() {}

  static List<WalRecord> of(Path directory, WalConfig config) {
    List<WalRecord> records = new ArrayList<>();
    try (WriteAheadLog wal = WriteAheadLog.open(directory, config)) {
      wal.replay(wal.firstPosition(), records::add);
    }
    return records;
  }

  /** Writes the records with one of them modified, or omitted if the modified payload is empty. */
  static void write(
      Path directory,
      WalConfig config,
      List<WalRecord> records,
      int which,
      UnaryOperator<byte[]> change) {
    try (WriteAheadLog wal = WriteAheadLog.open(directory, config)) {
      for (int i = 0; i < records.size(); i++) {
        WalRecord r = records.get(i);
        byte[] payload = i == which ? change.apply(r.payload().clone()) : r.payload();
        if (payload.length > 0) {
          wal.append(r.type(), 0, r.word0(), r.word1(), payload, r.forced());
        }
      }
    }
  }
}
