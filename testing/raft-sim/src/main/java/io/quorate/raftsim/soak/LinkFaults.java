package io.quorate.raftsim.soak;

import io.quorate.raftsim.internal.soak.link.Link;
import io.quorate.raftsim.internal.soak.link.LinkState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;

/**
 * Injects network partitions and delays between nodes. Each method returns a {@link Healing}, which
 * restores the links.
 */
final class LinkFaults {
  private static final int DELAY_MILLIS_MIN = 10;
  private static final int DELAY_MILLIS_MAX = 200;

  private final SoakGroup group;
  private final Random random;

  LinkFaults(SoakGroup group, Random random) {
    this.group = group;
    this.random = random;
  }

  /** Sets the state of the given nodes' outbound links, inbound links, or both. */
  Healing partition(List<Long> which, LinkState state, boolean out, boolean in) throws IOException {
    return breakLinks(
        link -> (out && which.contains(link.from())) || (in && which.contains(link.to())), state);
  }

  Healing oneWay(List<String> description) throws IOException {
    List<Long> nodes = new ArrayList<>(group.nodeIds());
    Collections.shuffle(nodes, random);
    Link link = new Link(nodes.get(0), nodes.get(1));
    description.add("link from [%d] to [%d] stalled".formatted(link.from(), link.to()));
    return breakLinks(link::equals, LinkState.STALLED);
  }

  Healing ring(List<String> description) throws IOException {
    List<Long> nodes = List.copyOf(group.nodeIds());
    int size = nodes.size();
    int cutAfter = random.nextInt(size);
    description.add("ring topology, cut after [%d]".formatted(nodes.get(cutAfter)));
    return breakLinks(
        link -> {
          int from = nodes.indexOf(link.from());
          int to = nodes.indexOf(link.to());
          boolean after = to == (from + 1) % size;
          boolean before = from == (to + 1) % size;
          return !((after && from != cutAfter) || (before && to != cutAfter));
        },
        LinkState.CUT);
  }

  Healing delay(List<String> description) throws IOException {
    int millis = random.nextInt(DELAY_MILLIS_MIN, DELAY_MILLIS_MAX);
    description.add("links delayed by %d ms".formatted(millis));
    return breakLinks(link -> true, new LinkState.Late(Duration.ofMillis(millis)));
  }

  private Healing breakLinks(Predicate<Link> which, LinkState state) throws IOException {
    List<Link> broken = new ArrayList<>();
    for (long from : group.nodeIds()) {
      for (long to : group.nodeIds()) {
        if (from != to && which.test(new Link(from, to))) {
          broken.add(new Link(from, to));
        }
      }
    }
    group.links().set(broken, state);
    return Healing.of(group.links()::open);
  }
}
