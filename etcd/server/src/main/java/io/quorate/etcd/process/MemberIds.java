package io.quorate.etcd.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collection;
import java.util.List;

/** The ids of members and clusters: computed as in etcd, so all members agree on them. */
final class MemberIds {
  private MemberIds() {}

  static long member(List<String> peerUrls, String clusterToken) {
    return hash(
        (String.join("", peerUrls.stream().sorted().toList()) + clusterToken).getBytes(UTF_8));
  }

  static long cluster(Collection<Long> members) {
    ByteBuffer all = ByteBuffer.allocate(members.size() * Long.BYTES);
    members.stream().sorted(Long::compareUnsigned).forEach(all::putLong);
    return hash(all.array());
  }

  private static long hash(byte[] bytes) {
    try {
      return ByteBuffer.wrap(MessageDigest.getInstance("SHA-1").digest(bytes)).getLong();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e); // Every Java platform must support this algorithm.
    }
  }
}
