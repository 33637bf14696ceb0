package io.quorate.compatibility;

import static io.quorate.compatibility.Fixture.bytes;

import io.quorate.core.wal.Room;
import io.quorate.core.wal.WalEntry;
import io.quorate.core.wal.WriteAheadLog;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/** A write-ahead log with several segments, of which the oldest was truncated. */
final class WalStore implements Store {
  @Override
  public void write(Fixture fixture) {
    var wal = WriteAheadLog.open(fixture.directory, Backend.smallSegments());
    for (int i = 0; i < 9; i++) {
      wal.append(1, 2, 3, 4, new byte[4000], true);
    }
    long start = wal.nextPosition();
    fixture.remember("start", start);
    long end = wal.append(11, 12, 13L << 40, -14, bytes("forced"), true);
    wal.awaitDurable(end);
    wal.truncateBefore(start);
    fixture.remember("first", wal.firstPosition());
    wal.append(21, 22, 23, 24, bytes("lazy"), false);
    var batch =
        List.of(
            new WalEntry(31, 32, 33, 34, ByteBuffer.wrap(bytes("batch"))),
            new WalEntry(41, 42, 43, 44, ByteBuffer.wrap(bytes("a".repeat(3900)))));
    wal.awaitDurable(wal.appendAll(batch, true, Room.NORMAL));
  }

  @Override
  public void read(Fixture fixture) {
    var wal = fixture.closing(WriteAheadLog.open(fixture.directory, Backend.smallSegments()));
    fixture.report(wal.recovery().verdict(), "from", wal.firstPosition(), wal.recovery().lost());
    wal.awaitDurable(wal.append(51, 52, 53, 54, bytes("appended"), true));
    wal.replay(
        Long.parseLong(fixture.recall("start")),
        r -> {
          byte[] start = Arrays.copyOf(r.payload(), Math.min(8, r.payload().length));
          fixture.report(
              r.type(), r.stream(), r.word0(), r.word1(), r.forced(), r.payload().length, start);
          return true;
        });
  }
}
