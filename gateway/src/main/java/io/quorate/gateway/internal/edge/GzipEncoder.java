package io.quorate.gateway.internal.edge;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.zip.CRC32;
import java.util.zip.Deflater;

/**
 * Encodes a body as one gzip member (RFC 1952), part by part. The client can decode each part as
 * soon as it arrives.
 *
 * <p>A deflater holds about 256 KiB of native memory, too much for each of thousands of open
 * streams. So every part gets its own, primed with the end of the previous input, and ends on a
 * byte boundary; such parts concatenate to a valid deflate stream. Nothing needs to be released
 * when a response is cancelled.
 */
final class GzipEncoder {
  /** The magic number, the method deflate, and no flags; time and system follow. */
  private static final int HEADER = 0x1F8B0800;

  private static final int UNKNOWN_SYSTEM = 0xFF;
  private static final int HISTORY_BYTES = 4 << 10;
  private static final int ROOM_BYTES = 64;

  private final CRC32 checksum = new CRC32();
  private byte[] history = new byte[0];
  private boolean hasBegun;

  /** The uncompressed size modulo 2³², for the gzip trailer. */
  private int length;

  /** Compresses the next part, and releases it. */
  ByteBuf encode(ByteBuf part, boolean isLast) {
    if (!part.isReadable() && !isLast) {
      return part;
    }
    Deflater deflater = new Deflater(Deflater.BEST_SPEED, true);
    try {
      ByteBuf out = Unpooled.buffer(part.readableBytes() / 4 + 2 * ROOM_BYTES);
      if (hasBegun) {
        deflater.setDictionary(history);
      } else {
        out.writeInt(HEADER).writeInt(0).writeShort(UNKNOWN_SYSTEM);
        hasBegun = true;
      }
      ByteBuffer input = part.nioBuffer();
      checksum.update(input.duplicate());
      length += input.remaining();
      deflater.setInput(input);
      deflate(deflater, out, isLast);
      if (isLast) {
        return out.writeIntLE((int) checksum.getValue()).writeIntLE(length);
      }
      remember(part);
      return out;
    } finally {
      deflater.end();
      part.release();
    }
  }

  private static void deflate(Deflater deflater, ByteBuf out, boolean isLast) {
    if (isLast) {
      deflater.finish();
    }
    do {
      out.ensureWritable(ROOM_BYTES);
      int start = out.writerIndex();
      int offset = out.arrayOffset() + start;
      out.writerIndex(
          start + deflater.deflate(out.array(), offset, out.writableBytes(), Deflater.SYNC_FLUSH));
    } while (isLast ? !deflater.finished() : !out.isWritable());
  }

  private void remember(ByteBuf part) {
    int added = Math.min(part.readableBytes(), HISTORY_BYTES);
    int kept = Math.min(history.length, HISTORY_BYTES - added);
    byte[] next = history.length == kept + added ? history : new byte[kept + added];
    System.arraycopy(history, history.length - kept, next, 0, kept);
    part.getBytes(part.writerIndex() - added, next, kept, added);
    history = next;
  }
}
