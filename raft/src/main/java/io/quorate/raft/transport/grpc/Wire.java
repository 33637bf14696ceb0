package io.quorate.raft.transport.grpc;

import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/**
 * The gRPC methods of the wire format; requests and answers are bytes:
 *
 * <pre>
 *   Control    stream of {@link FrameWriter frames} of heartbeats, votes and reads; no answers
 *   Entries    stream of frames of the other messages; no answers
 *   Call       group in 2 bytes, request -> answer
 *   Snapshot   see {@link SnapshotWire}
 *   Alive      empty -> empty, answered at once; a probe of the connection
 * </pre>
 *
 * <p>Version 2 adds the messages of the start handshake, and version 3 adds identity stamps to
 * frames.
 */
final class Wire {
  static final String SERVICE = "quorate.raft.Transport";

  /** The versions of the wire format that this release supports. */
  static final int VERSION_MIN = 1;

  static final int VERSION_MAX = 3;

  /** The first version whose nodes tell each other of their starts. */
  static final int VERSION_OF_STARTS = 2;

  /** The first version whose frames carry the identity of a group. */
  static final int VERSION_OF_STAMPS = 3;

  /** The header with the stamp of a call; earlier versions ignore it. */
  static final Metadata.Key<byte[]> STAMP =
      Metadata.Key.of("raft-stamp-bin", Metadata.BINARY_BYTE_MARSHALLER);

  static final MethodDescriptor<InputStream, ByteBuffer> CONTROL =
      sent("Control", MethodDescriptor.MethodType.BIDI_STREAMING);
  static final MethodDescriptor<InputStream, ByteBuffer> ENTRIES =
      sent("Entries", MethodDescriptor.MethodType.BIDI_STREAMING);
  static final MethodDescriptor<InputStream, ByteBuffer> CALL =
      sent("Call", MethodDescriptor.MethodType.UNARY);
  static final MethodDescriptor<InputStream, ByteBuffer> SNAPSHOT =
      sent("Snapshot", MethodDescriptor.MethodType.BIDI_STREAMING);

  /** An older release answers with an error, which also shows that the connection works. */
  static final MethodDescriptor<InputStream, ByteBuffer> ALIVE =
      sent("Alive", MethodDescriptor.MethodType.BIDI_STREAMING);

  /** A request to the operator service and its answer, as JSON. */
  static final MethodDescriptor<InputStream, ByteBuffer> OPERATE =
      CALL.toBuilder().setFullMethodName("quorate.raft.Operator/Call").build();

  static final MethodDescriptor<InputStream, ByteBuffer> HEALTH =
      CALL.toBuilder().setFullMethodName("grpc.health.v1.Health/Check").build();

  /** The client's cluster, with its lineage if it has one. */
  static final Metadata.Key<String> CLUSTER = key("quorate-cluster");

  /** The client's node id; decimal, unsigned. */
  static final Metadata.Key<String> FROM = key("quorate-from");

  /** The node id that the client wants to reach; decimal, unsigned. */
  static final Metadata.Key<String> TO = key("quorate-to");

  /**
   * In a request the versions that the client supports, {@code min-max}; in an answer the chosen
   * one.
   */
  static final Metadata.Key<String> VERSION = key("quorate-wire");

  /** Trailer of {@link #ALIVE}: the server's {@link Lineage}; earlier releases omit it. */
  static final Metadata.Key<String> LINEAGE = key("quorate-lineage");

  /** Trailer: the {@link PeerRefusal}. */
  static final Metadata.Key<String> REFUSAL = key("quorate-refusal");

  private Wire() {}

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  private static MethodDescriptor<InputStream, ByteBuffer> sent(
      String name, MethodDescriptor.MethodType type) {
    return MethodDescriptor.<InputStream, ByteBuffer>newBuilder()
        .setType(type)
        .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, name))
        .setRequestMarshaller(new Sent())
        .setResponseMarshaller(new Received())
        .build();
  }

  /** The same method with the server's marshallers. */
  static MethodDescriptor<ByteBuffer, InputStream> received(
      MethodDescriptor<InputStream, ByteBuffer> method) {
    return MethodDescriptor.<ByteBuffer, InputStream>newBuilder()
        .setType(method.getType())
        .setFullMethodName(method.getFullMethodName())
        .setRequestMarshaller(new Received())
        .setResponseMarshaller(new Sent())
        .build();
  }

  /** Passes a stream to gRPC as it is. */
  private static final class Sent implements MethodDescriptor.Marshaller<InputStream> {
    @Override
    public InputStream stream(InputStream value) {
      return value;
    }

    @Override
    public InputStream parse(InputStream stream) {
      throw new UnsupportedOperationException("only sent");
    }
  }

  /** Copies the message from gRPC's buffers, which are reused, into an array of its own. */
  private static final class Received implements MethodDescriptor.Marshaller<ByteBuffer> {
    @Override
    public InputStream stream(ByteBuffer value) {
      throw new UnsupportedOperationException("only received");
    }

    @Override
    public ByteBuffer parse(InputStream stream) {
      try {
        if (!(stream instanceof KnownLength)) {
          return ByteBuffer.wrap(stream.readAllBytes());
        }
        byte[] bytes = new byte[stream.available()];
        int read = stream.readNBytes(bytes, 0, bytes.length);
        return ByteBuffer.wrap(bytes, 0, read);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
