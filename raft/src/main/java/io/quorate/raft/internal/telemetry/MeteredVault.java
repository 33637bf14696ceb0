package io.quorate.raft.internal.telemetry;

import io.quorate.raft.StateMachine;
import io.quorate.raft.core.Message;
import io.quorate.raft.internal.replica.SnapshotVault;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.transport.SnapshotSink;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.Function;

/**
 * Measures the snapshots that are taken and restored. Those that are sent and received are measured
 * by the transport.
 */
record MeteredVault(SnapshotVault vault, Function<String, SnapshotWork> works)
    implements SnapshotVault {

  @Override
  public void save(SnapshotMark mark, StateMachine.View view) throws IOException {
    SnapshotWork work = works.apply("take");
    try {
      vault.save(mark, out -> view.writeTo(new Written(out, work)));
      work.end(null);
    } catch (IOException | RuntimeException e) {
      work.end(e.getClass().getName());
      throw e;
    }
  }

  @Override
  public InputStream open(SnapshotMark mark) throws IOException {
    return new Read(vault.open(mark), works.apply("restore"));
  }

  @Override
  public Outgoing outgoing(long minimumIndex) throws IOException {
    return vault.outgoing(minimumIndex);
  }

  @Override
  public void checkpoint(SnapshotMark mark, long keptIndex) throws IOException {
    vault.checkpoint(mark, keptIndex);
  }

  @Override
  public long identity() {
    return vault.identity();
  }

  @Override
  public void saveIdentity(long stamp) throws IOException {
    vault.saveIdentity(stamp);
  }

  @Override
  public boolean inherits(long stamp, long index) {
    return vault.inherits(stamp, index);
  }

  @Override
  public boolean keep(SnapshotMark mark) {
    return vault.keep(mark);
  }

  @Override
  public SnapshotSink incoming(Message.InstallSnapshot install) {
    return vault.incoming(install);
  }

  private static final class Written extends FilterOutputStream {
    private final SnapshotWork work;

    Written(OutputStream out, SnapshotWork work) {
      super(out);
      this.work = work;
    }

    @Override
    public void write(int one) throws IOException {
      out.write(one);
      work.moved(1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      out.write(bytes, offset, length);
      work.moved(length);
    }
  }

  /** Measures a restore, which ends when the stream is closed or a read fails. */
  private static final class Read extends FilterInputStream {
    private final SnapshotWork work;

    Read(InputStream in, SnapshotWork work) {
      super(in);
      this.work = work;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      try {
        int read = in.read(target, offset, length);
        work.moved(Math.max(0, read));
        return read;
      } catch (IOException e) {
        work.end(e.getClass().getName());
        throw e;
      }
    }

    @Override
    public void close() throws IOException {
      work.end(null);
      super.close();
    }
  }
}
