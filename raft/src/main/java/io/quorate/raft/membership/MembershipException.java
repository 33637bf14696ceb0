package io.quorate.raft.membership;

/**
 * Signals that the current configuration does not allow a membership change. The change had no
 * effect.
 */
public final class MembershipException extends Exception {
  private static final long serialVersionUID = 1;

  /** The rules for membership changes. */
  public enum Rule {
    /** The group is already in joint consensus: leave it first. */
    ALREADY_JOINT("the group is in joint consensus; leave joint consensus first"),
    /** The group is not in joint consensus, so it cannot leave it. */
    NOT_JOINT("the group is not in joint consensus, so it cannot leave it"),
    /** Entering joint consensus requires at least one current voter. */
    NO_VOTERS_YET("there are no voters; entering joint consensus requires at least one"),
    /** Without voters the group could never elect a leader again. */
    NO_VOTERS_LEFT("no voter would be left; a group needs at least one"),
    /**
     * More than one voter would change, so majorities of the old and the new voters might not
     * overlap. Use joint consensus.
     */
    TOO_MANY_AT_ONCE(
        "more than one voter would change; change one at a time, or use joint consensus");

    private final String words;

    Rule(String words) {
      this.words = words;
    }
  }

  private final Rule rule;

  MembershipException(Rule rule, Membership of) {
    super(of + ": " + rule.words);
    this.rule = rule;
  }

  /** The rule that the change violates. */
  public Rule rule() {
    return rule;
  }
}
