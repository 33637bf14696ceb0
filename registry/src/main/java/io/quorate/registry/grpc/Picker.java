package io.quorate.registry.grpc;

import io.grpc.LoadBalancer.PickResult;
import io.grpc.LoadBalancer.PickSubchannelArgs;
import io.grpc.LoadBalancer.Subchannel;
import io.grpc.LoadBalancer.SubchannelPicker;
import io.grpc.MethodDescriptor;
import io.quorate.core.time.Ticker;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;

/**
 * Distributes calls in proportion to the servers' weights, and diverts them from servers that are
 * slow or failing.
 *
 * <p>It draws a server by weight and compares it with a second one (Mitzenmacher, "The power of two
 * choices in randomized load balancing", 2001). Always taking the better of the two would make the
 * traffic follow small differences in load instead of the weights. So the first server keeps the
 * call with the probability
 *
 * <pre>  min(1, 2 · latency₂ / latency₁)² · min(1, 1.2 · successRate₁ / successRate₂)⁴</pre>
 *
 * which is 1 for comparable servers; the factor 2 grows to 4 if the second server has a much
 * smaller weight. The first also loses the call if it has far more calls in flight than its weight
 * explains, which evens out long-lived streams.
 *
 * <p>The same comparison, with a factor of 3 for the latency, sends calls to other zones. A new
 * server reaches its full weight after {@value #WARM_UP_SECONDS} s (slow start). A server that
 * loses every comparison still gets an occasional probe, which detects its recovery. Servers with
 * the weight 0 get calls only if there are no others.
 */
final class Picker extends SubchannelPicker {
  private static final int WARM_UP_SECONDS = 30;
  static final long WARM_UP_NANOS = WARM_UP_SECONDS * 1_000_000_000L;
  private static final double WARM_UP_MIN = 0.1;

  /**
   * Bounds the rejection sampling for slow start; high enough that it is practically never reached.
   */
  private static final int WARM_UP_DRAWS_MAX = 100;

  /** Limits probes to 5 % of the calls, even for a client that makes few calls. */
  private static final int CALLS_PER_PROBE = 20;

  private static final int COMPARISONS_MAX = 4;
  private static final double LATENCY_TOLERANCE = 2;
  private static final double ZONE_LATENCY_TOLERANCE = 3;
  private static final double SUCCESS_TOLERANCE = 1.2;
  private static final int CHANCE_STEPS = 1 << 20;
  private static final int NONE = -1;

  /**
   * A connected server.
   *
   * @param sinceNanos when its warm-up began
   */
  record Choice(Subchannel subchannel, Load load, int weight, long sinceNanos) {
    /** Returns the fraction of its weight that the server has reached. */
    double warmth(long now) {
      return Math.clamp((now - sinceNanos) / (double) WARM_UP_NANOS, WARM_UP_MIN, 1);
    }

    /** A server with the weight 0 is only ever compared with others like it. */
    int positiveWeight() {
      return Math.max(1, weight);
    }
  }

  private final Pool near;
  private final Pool far;
  private final Ticker ticker;
  private final IntUnaryOperator random;

  /**
   * Creates a picker for at least one server.
   *
   * @param near the servers in the client's zone, or all servers if it has none
   * @param far the servers in other zones
   */
  Picker(List<Choice> near, List<Choice> far, Ticker ticker, IntUnaryOperator random) {
    int weightMin =
        Stream.concat(near.stream(), far.stream()).anyMatch(each -> each.weight > 0) ? 1 : 0;
    Pool local = new Pool(near, weightMin);
    Pool remote = new Pool(far, weightMin);
    this.near = local.isEmpty() ? remote : local;
    this.far = local.isEmpty() ? local : remote;
    this.ticker = ticker;
    this.random = random;
  }

  @Override
  public PickResult pickSubchannel(PickSubchannelArgs args) {
    Choice picked = pick();
    boolean isTimed = args.getMethodDescriptor().getType() == MethodDescriptor.MethodType.UNARY;
    return PickResult.withSubchannel(
        picked.subchannel, isTimed ? picked.load : picked.load.streams());
  }

  /** Returns the server for the next call. */
  Choice pick() {
    Choice picked = choose(ticker.nanos());
    picked.load.picked();
    return picked;
  }

  private Choice choose(long now) {
    int first = near.draw(NONE, now);
    if (near.isProbe(first)) {
      return near.choices.get(first);
    }
    Choice local = near.challenge(first, now);
    if (far.isEmpty()) {
      return local;
    }
    int firstFar = far.draw(NONE, now);
    if (local.load.isFailing() && far.choices.get(firstFar).load.isProbeDue()) {
      return far.choices.get(firstFar); // Its statistics may be from a failure long ago.
    }
    Choice remote = far.challenge(firstFar, now);
    return chance(keepProbability(local.load, remote.load, ZONE_LATENCY_TOLERANCE))
        ? local
        : remote;
  }

  private static double keepProbability(Load drawn, Load other, double latencyTolerance) {
    double reliability = Math.min(1, SUCCESS_TOLERANCE * drawn.successRate() / other.successRate());
    // A server that fails quickly is not a fast one.
    double speed =
        other.isFailing() && !drawn.isFailing()
            ? 1
            : Math.min(1, latencyTolerance * other.latencyNanos() / drawn.latencyNanos());
    double root = speed * reliability * reliability;
    return root * root;
  }

  /**
   * Grows from 2 to 4 as the other server's weight falls to a hundredth. A slow call now and then
   * would otherwise divert several times a canary's own share to it.
   */
  private static double latencyTolerance(Choice drawn, Choice other) {
    double ratio = (double) drawn.positiveWeight() / other.positiveWeight();
    return LATENCY_TOLERANCE + (ratio <= 1 ? 0 : Math.min(2, Math.log10(ratio)));
  }

  /**
   * Returns whether the drawn server has far more calls in flight per weight than the other. The
   * margins are wide, so that random variation does not shift traffic.
   */
  private static boolean isOverloaded(Choice drawn, Choice other) {
    return !other.load.isFailing()
        && (drawn.load.inFlight() - 3L) * other.positiveWeight()
            > 2 * (other.load.inFlight() + 2L) * drawn.positiveWeight()
        && other.load.latencyNanos() <= LATENCY_TOLERANCE * drawn.load.latencyNanos();
  }

  private boolean chance(double probability) {
    return probability >= 1 || random.applyAsInt(CHANCE_STEPS) < probability * CHANCE_STEPS;
  }

  /** Servers that are drawn by weight. */
  private final class Pool {
    final List<Choice> choices;

    /** The sums of the weights: server i owns the numbers from starts[i] to starts[i + 1] - 1. */
    private final int[] starts;

    Pool(List<Choice> all, int weightMin) {
      choices = all.stream().filter(each -> each.weight >= weightMin).toList();
      starts = new int[choices.size() + 1];
      for (int i = 0; i < choices.size(); i++) {
        starts[i + 1] = starts[i] + choices.get(i).positiveWeight();
      }
    }

    boolean isEmpty() {
      return choices.isEmpty();
    }

    private int totalWeight() {
      return starts[choices.size()];
    }

    /** Returns the index of a random server other than {@code excluded}, by warmed-up weight. */
    int draw(int excluded, long now) {
      int gap = excluded == NONE ? 0 : choices.get(excluded).positiveWeight();
      for (int draws = 1; ; draws++) {
        int point = random.applyAsInt(totalWeight() - gap);
        if (excluded != NONE && point >= starts[excluded]) {
          point += gap;
        }
        int found = Arrays.binarySearch(starts, point);
        int index = found >= 0 ? found : -found - 2;
        if (draws == WARM_UP_DRAWS_MAX || chance(choices.get(index).warmth(now))) {
          return index;
        }
      }
    }

    /**
     * Returns whether a drawn server gets the call without a comparison. Servers are probed equally
     * often, but none more often than its weight allows.
     */
    boolean isProbe(int drawn) {
      Choice choice = choices.get(drawn);
      double meanWeight = (double) totalWeight() / choices.size();
      return choice.load.isProbeDue()
          && chance(meanWeight / choice.positiveWeight() / CALLS_PER_PROBE);
    }

    /** Returns the drawn server or a clearly better one. */
    Choice challenge(int drawn, long now) {
      int best = drawn;
      for (int i = 0; i < COMPARISONS_MAX && choices.size() > 1; i++) {
        int second = draw(best, now);
        Choice one = choices.get(best);
        Choice other = choices.get(second);
        if (isOverloaded(one, other)
            || !chance(keepProbability(one.load, other.load, latencyTolerance(one, other)))) {
          best = second;
        }
        // The comparison is repeated only if both servers may be bad.
        if (!one.load.isFailing() || !other.load.isFailing()) {
          break;
        }
      }
      return choices.get(best);
    }
  }
}
