package io.quorate.registry;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.etcd.api.LeaseGrpc;
import io.quorate.etcd.api.ResponseHeader;
import io.quorate.testkit.sim.SimWorld;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Three listed members in every combination of states, in virtual time. */
class MemberStatesTest {
  enum Kind {
    SERVING,
    LEADERLESS,
    DOWN,
    HUNG,
    LEARNER_3_5,
    LEARNER_3_6,
    FOREIGN
  }

  private final SimWorld time = new SimWorld(1);
  private final VirtualWorld ours = new VirtualWorld();
  private final VirtualWorld other = new VirtualWorld();
  private final List<Member> members = List.of(new Member(), new Member(), new Member());

  /** Leads to one of the two clusters, and names it in each response. */
  private final class Member extends Channel {
    final Faults network = new Faults();
    Kind kind = Kind.SERVING;

    void become(Kind next) {
      if (next == kind) {
        return;
      }
      kind = next;
      if (next == Kind.HUNG) {
        network.suspend();
      } else if (next == Kind.DOWN) {
        network.kill();
      } else {
        network.heal();
      }
    }

    @Override
    public String authority() {
      return "member" + members.indexOf(this);
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
      long cluster = kind == Kind.FOREIGN ? 2 : 1;
      return new ClientInterceptors.CheckedForwardingClientCall<>(
          (cluster == 1 ? ours : other).member.newCall(method, options)) {
        @Override
        protected void checkedStart(Listener<R> listener, Metadata headers) {
          if (kind == Kind.LEADERLESS && headers.keys().contains("hasleader")) {
            throw Status.UNAVAILABLE.withDescription("etcdserver: no leader").asRuntimeException();
          }
          if (kind == Kind.LEARNER_3_5 || kind == Kind.LEARNER_3_6) {
            throw (kind == Kind.LEARNER_3_5 ? Status.UNAVAILABLE : Status.FAILED_PRECONDITION)
                .withDescription("etcdserver: rpc not supported for learner")
                .asRuntimeException();
          }
          delegate()
              .start(
                  new SimpleForwardingClientCallListener<>(listener) {
                    @Override
                    public void onMessage(R response) {
                      super.onMessage(named(response, cluster));
                    }
                  },
                  headers);
        }
      };
    }
  }

  @SuppressWarnings("unchecked")
  private static <R> R named(R response, long cluster) {
    Message message = (Message) response;
    var field = message.getDescriptorForType().findFieldByName("header");
    return (R)
        message.toBuilder()
            .setField(
                field,
                ((ResponseHeader) message.getField(field))
                    .toBuilder().setClusterId(cluster).build())
            .build();
  }

  @AfterEach
  void stop() {
    ours.close();
    other.close();
  }

  private Registry connect() {
    return new Registry(
        RegistryConfig.defaults(),
        List.of(),
        members.stream().map(each -> ClientInterceptors.intercept(each, each.network)).toList(),
        null,
        new Registry.Environment(
            time.timers(),
            time.ticker(),
            time::now,
            Runnable::run,
            () -> time.random().nextLong() >>> 1),
        () -> {});
  }

  private void become(Kind... kinds) {
    for (int i = 0; i < kinds.length; i++) {
      members.get(i).become(kinds[i]);
    }
  }

  private CompletableFuture<HeldLock> tryLock(Registry registry, int millis) {
    var lock = registry.lockWithin("lock" + time.nanos(), Duration.ZERO);
    time.advance(Duration.ofMillis(millis));
    return lock;
  }

  static Stream<List<Kind>> combinations() {
    List<Kind> all = List.of(Kind.values());
    return all.stream()
        .flatMap(a -> all.stream().flatMap(b -> all.stream().map(c -> List.of(a, b, c))));
  }

  @ParameterizedTest
  @MethodSource("combinations")
  @Tag("extended")
  void a_new_process_uses_the_cluster_of_a_majority_or_of_all_responses(List<Kind> kinds) {
    become(kinds.toArray(Kind[]::new));
    int foreign = Collections.frequency(kinds, Kind.FOREIGN);
    int own =
        Collections.frequency(kinds, Kind.SERVING) + Collections.frequency(kinds, Kind.LEADERLESS);
    boolean usesOurs = kinds.contains(Kind.SERVING) && (own > 1 || foreign == 0);
    boolean usesOther = foreign > 1 || (foreign == 1 && own == 0);

    var lock = tryLock(connect(), Math.max(own, foreign) > 1 ? 1_000 : 4_000);

    assertThat(lock.isDone() && !lock.isCompletedExceptionally()).isEqualTo(usesOurs || usesOther);
    time.advance(Duration.ofSeconds(15));
    assertThat(lock).isDone();
    assertThat(ours.all("quorate/")).hasSize(usesOurs ? 1 : 0);
    assertThat(other.all("quorate/")).hasSize(usesOther ? 1 : 0);
    int first =
        usesOurs ? kinds.indexOf(Kind.SERVING) : usesOther ? kinds.indexOf(Kind.FOREIGN) : -1;
    for (int i = 0; i < 3; i++) {
      assertThat(members.get(i).network.count(LeaseGrpc.getLeaseGrantMethod()))
          .isEqualTo(i == first ? 1 : 0);
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
  void one_bad_member_at_a_time_costs_no_lock(long seed) {
    Random random = new Random(seed);
    Registry registry = connect();
    HeldLock held = tryLock(registry, 1_000).resultNow();
    for (int round = 0; round < 40; round++) {
      Member victim = members.get(random.nextInt(3));
      victim.become(Kind.values()[random.nextInt(Kind.values().length)]);
      HeldLock brief = tryLock(registry, 10_000 + random.nextInt(3_000)).resultNow();
      assertThat(ours.all("quorate/")).anyMatch(key -> key.getCreateRevision() == brief.token());
      assertThat(held.isHeld()).as("round %d, %s", round, victim.kind).isTrue();
      victim.become(Kind.SERVING);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"LEADERLESS", "DOWN", "HUNG"})
  void a_try_lock_waits_for_an_election_only_at_the_start_of_an_outage(Kind others) {
    Registry registry = connect();
    assertThat(tryLock(registry, 1_000)).isCompleted();
    become(others, others, Kind.LEADERLESS);
    assertThat(tryLock(registry, 2_000)).isNotDone();
    time.advance(Duration.ofSeconds(18));
    for (int i = 0; i < 100; i++) {
      assertThat(tryLock(registry, 200)).isCompletedExceptionally();
    }
    become(Kind.SERVING, Kind.SERVING, Kind.SERVING);
    assertThat(tryLock(registry, 5_000).resultNow().token()).isPositive();
  }

  @Test
  void a_running_process_follows_a_restored_cluster_but_not_an_outvoted_member() {
    become(Kind.FOREIGN);
    var unused = connect().register(Instance.of("orders", "10.0.0.1"));
    time.advance(Duration.ofSeconds(5));
    become(Kind.FOREIGN, Kind.DOWN, Kind.DOWN);
    time.advance(Duration.ofMinutes(1));
    assertThat(other.all("quorate/")).isEmpty();
    become(Kind.FOREIGN, Kind.FOREIGN);
    time.advance(Duration.ofMinutes(1));
    assertThat(other.all("quorate/")).hasSize(1);
  }
}
