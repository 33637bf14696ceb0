package io.quorate.raft.operator;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A group, as all of its nodes that answer see it.
 *
 * @param leader its id; {@code null} if no leader has answered
 * @param failuresTolerated how many more voters may fail; negative if too many have
 * @param problems what is wrong and what to do, in words; empty if all is well
 */
public record GroupReport(
    int group,
    @Nullable String leader,
    int failuresTolerated,
    List<Member> members,
    List<String> problems) {
  /**
   * One member.
   *
   * @param address {@code null} if it is not known
   * @param kind see {@link NodeReport#members}
   * @param lag committed entries that it has not applied; {@code null} if it has not answered
   * @param silentMillis the time since any other node has heard from it; {@code null} if none has
   * @param node {@code null} if it has not answered
   */
  public record Member(
      String id,
      @Nullable String address,
      String kind,
      @Nullable Long lag,
      @Nullable Long silentMillis,
      @Nullable NodeReport node) {}
}
