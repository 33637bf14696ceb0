package io.quorate.etcd.internal.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Parser;
import io.quorate.etcd.api.CompactionRequest;
import io.quorate.etcd.api.CompactionResponse;
import io.quorate.etcd.api.Event;
import io.quorate.etcd.api.LeaseGrantRequest;
import io.quorate.etcd.api.LeaseKeepAliveRequest;
import io.quorate.etcd.api.LeaseKeepAliveResponse;
import io.quorate.etcd.api.LeaseRevokeRequest;
import io.quorate.etcd.api.LeaseRevokeResponse;
import io.quorate.etcd.api.LeaseTimeToLiveRequest;
import io.quorate.etcd.api.PutRequest;
import io.quorate.etcd.api.WatchCreateRequest;
import io.quorate.etcd.api.WatchProgressRequest;
import io.quorate.etcd.api.WatchRequest;
import io.quorate.etcd.api.WatchResponse;
import io.quorate.raft.core.Role;
import io.quorate.raft.core.RoleChange;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the state machine with a manual clock and a fake group that commits immediately. */
class EtcdMachineTest {
  private static final long LEASE = 7;
  private static final int TTL_SECONDS = 10;
  private static final Duration ELECTION = Duration.ofSeconds(1);

  private long nanos = Long.MAX_VALUE - 5; // Near overflow, since the origin is arbitrary.
  private long term = 1;
  private long index;

  /** While set, proposals are collected in {@code held} instead of being applied. */
  private boolean holdsProposals;

  /** While set, linearizable reads fail. */
  private boolean failsReads;

  private final List<byte[]> held = new ArrayList<>();

  /** The tasks queued for the state machine's thread, which the test runs by hand. */
  private final Deque<Runnable> tasks = new ArrayDeque<>();

  private final EtcdMachine machine = new EtcdMachine(() -> nanos, ELECTION.toNanos());

  private final class FakeGroup implements Group {
    @Override
    public CompletableFuture<byte[]> propose(byte[] command) {
      if (holdsProposals) {
        held.add(command);
        return new CompletableFuture<>();
      }
      return CompletableFuture.completedFuture(apply(command));
    }

    @Override
    public <T> CompletableFuture<T> read(Supplier<T> lookup) {
      return failsReads
          ? CompletableFuture.failedFuture(EtcdError.TIMEOUT.refused())
          : CompletableFuture.completedFuture(lookup.get());
    }

    @Override
    public void execute(Runnable task) {
      tasks.add(task);
    }
  }

  private byte[] apply(byte[] command) {
    return machine.apply(++index, term, ByteBuffer.wrap(command));
  }

  private <T> T execute(byte[] command, Parser<T> parser) {
    return Result.read(apply(command), parser);
  }

  private void becomeLeader(long nextTerm) {
    term = nextTerm;
    machine.roleChanged(new RoleChange(Role.LEADER, term, 1));
  }

  private void advance(Duration time) {
    nanos += time.toNanos();
    machine.tick();
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private void put(String key, long lease) {
    apply(Command.of(PutRequest.newBuilder().setKey(bytes(key)).setLease(lease).build()));
  }

  private boolean exists(String key) {
    return machine.keys().latest().get(bytes(key).toByteArray()) != null;
  }

  @BeforeEach
  void grant() {
    machine.join(new FakeGroup());
    becomeLeader(1);
    apply(Command.of(LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(TTL_SECONDS).build()));
    put("leased", LEASE);
  }

  private long secondsLeft() {
    return machine.timeToLive(LeaseTimeToLiveRequest.newBuilder().setID(LEASE).build()).getTTL();
  }

  @Test
  void a_lease_expires_with_its_keys_unless_it_is_renewed() {
    advance(Duration.ofSeconds(9));
    assertThat(machine.renewHere(LEASE)).isTrue();
    advance(Duration.ofSeconds(9));
    assertThat(exists("leased")).isTrue();
    assertThat(secondsLeft()).isEqualTo(1);
    advance(Duration.ofSeconds(1));
    assertThat(exists("leased")).isFalse();
    assertThat(machine.leases().get(LEASE)).isNull();
    assertThat(machine.renewHere(LEASE)).isFalse();
  }

  @Test
  void a_new_leader_extends_each_lease_to_its_full_ttl_plus_an_election_timeout() {
    advance(Duration.ofSeconds(9));
    machine.roleChanged(new RoleChange(Role.FOLLOWER, 2, 2));
    advance(Duration.ofSeconds(60));
    assertThat(exists("leased")).as("a follower revokes nothing").isTrue();
    assertThat(machine.renewHere(LEASE)).as("a follower renews no lease").isFalse();
    becomeLeader(3);
    advance(Duration.ofSeconds(TTL_SECONDS));
    assertThat(exists("leased")).isTrue();
    advance(ELECTION);
    assertThat(exists("leased")).isFalse();
  }

  @Test
  void an_expiry_from_an_earlier_term_has_no_effect() {
    holdsProposals = true;
    advance(Duration.ofSeconds(TTL_SECONDS));
    advance(Duration.ofSeconds(1));
    assertThat(held).as("proposed once").hasSize(1);
    term = 2;
    apply(held.getFirst());
    assertThat(exists("leased")).isTrue();
    apply(Command.expire(2, 0, LeaseRevokeRequest.newBuilder().setID(LEASE).build()));
    assertThat(exists("leased")).isFalse();
  }

  /** The leader has proposed the expiry, but the renewal is committed first. */
  @Test
  void an_expiry_has_no_effect_after_a_concurrent_renewal() {
    holdsProposals = true;
    advance(Duration.ofSeconds(TTL_SECONDS));
    assertThat(held).hasSize(1);
    LeaseKeepAliveRequest renew = LeaseKeepAliveRequest.newBuilder().setID(LEASE).build();
    assertThat(execute(Command.of(renew), LeaseKeepAliveResponse.parser()).getTTL())
        .isEqualTo(TTL_SECONDS);
    apply(held.getFirst());
    assertThat(exists("leased")).isTrue();
  }

  @Test
  void a_renewal_command_restarts_the_ttl_or_returns_zero_for_a_revoked_lease() {
    advance(Duration.ofSeconds(9));
    LeaseKeepAliveRequest renew = LeaseKeepAliveRequest.newBuilder().setID(LEASE).build();
    assertThat(execute(Command.of(renew), LeaseKeepAliveResponse.parser()).getTTL())
        .isEqualTo(TTL_SECONDS);
    assertThat(secondsLeft()).isEqualTo(TTL_SECONDS);
    LeaseRevokeRequest revoke = LeaseRevokeRequest.newBuilder().setID(LEASE).build();
    execute(Command.of(revoke), LeaseRevokeResponse.parser());
    assertThat(execute(Command.of(renew), LeaseKeepAliveResponse.parser()).getTTL()).isZero();
    assertThatThrownBy(() -> execute(Command.of(revoke), LeaseRevokeResponse.parser()))
        .isInstanceOf(EtcdError.Refused.class)
        .hasMessage("etcdserver: requested lease not found");
  }

  @Test
  void a_key_belongs_to_the_lease_of_its_last_write() {
    put("leased", 0);
    put("later", LEASE);
    advance(Duration.ofSeconds(TTL_SECONDS));
    assertThat(exists("leased")).isTrue();
    assertThat(exists("later")).isFalse();
  }

  @Test
  void a_snapshot_has_all_keys_and_leases() throws IOException {
    put("free", 0);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (var view = machine.snapshot()) {
      put("too late", 0);
      view.writeTo(out);
    }
    EtcdMachine other = new EtcdMachine(() -> nanos, ELECTION.toNanos());
    other.restore(new ByteArrayInputStream(out.toByteArray()));
    assertThat(other.keys().latest().size()).isEqualTo(2);
    assertThat(other.keys().latest().revision()).isEqualTo(3);
    assertThat(other.leases().all())
        .singleElement()
        .satisfies(
            lease -> assertThat(lease.keys()).containsExactly(bytes("leased").toByteArray()));
    ByteArrayOutputStream again = new ByteArrayOutputStream();
    try (var view = other.snapshot()) {
      view.writeTo(again);
    }
    assertThat(again.toByteArray()).isEqualTo(out.toByteArray());
  }

  /** A client that reads only when the test lets it. */
  private static final class Client implements WatchStream.Outlet {
    private final List<WatchResponse> responses = new ArrayList<>();
    private boolean isReady = true;

    @Override
    public boolean isReady() {
      return isReady;
    }

    @Override
    public void send(WatchResponse response) {
      responses.add(response);
    }

    List<String> keys() {
      return responses.stream()
          .flatMap(response -> response.getEventsList().stream())
          .map(Event::getKv)
          .map(kv -> kv.getKey().toStringUtf8() + "@" + kv.getModRevision())
          .toList();
    }
  }

  private WatchStream watch(Client client, String from, String to, long revision) {
    WatchStream stream = machine.watches().open(client);
    stream.request(
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(bytes(from))
                    .setRangeEnd(bytes(to))
                    .setStartRevision(revision))
            .build());
    return stream;
  }

  @Test
  void a_slow_client_gets_each_event_once_and_in_order() {
    Client client = new Client();
    WatchStream stream = watch(client, "a", "b", 0);
    client.isReady = false;
    for (int i = 0; i < 5; i++) {
      put("a" + i, 0);
      put("b" + i, 0);
    }
    assertThat(client.keys()).isEmpty();
    client.isReady = true;
    stream.send();
    put("a9", 0);
    assertThat(client.keys()).containsExactly("a0@3", "a1@5", "a2@7", "a3@9", "a4@11", "a9@13");
    stream.close();
    put("a10", 0);
    assertThat(client.keys()).hasSize(6);
  }

  @Test
  void a_leader_whose_first_read_fails_still_expires_leases() {
    failsReads = true;
    becomeLeader(2);
    assertThat(machine.isReady()).isFalse();
    failsReads = false;
    tasks.remove().run();
    advance(Duration.ZERO);
    advance(Duration.ofSeconds(TTL_SECONDS).plus(ELECTION));
    assertThat(machine.leases().get(LEASE)).isNull();
  }

  @Test
  void a_follower_recovers_once_a_linearizable_read_succeeds() {
    EtcdMachine follower = new EtcdMachine(() -> nanos, ELECTION.toNanos());
    follower.join(new FakeGroup());
    CompletableFuture<Void> recovered = new CompletableFuture<>();
    follower.whenRecovered(() -> recovered.complete(null));
    follower.tick();
    failsReads = true;
    follower.roleChanged(new RoleChange(Role.FOLLOWER, 1, 2));
    assertThat(recovered).isNotDone();
    failsReads = false;
    tasks.remove().run();
    follower.tick();
    assertThat(recovered).isDone();
  }

  @Test
  void no_progress_is_sent_while_a_watcher_starts_beyond_the_next_revision() {
    Client client = new Client();
    WatchStream stream = machine.watches().open(client);
    long start = machine.keys().latest().revision() + 2;
    WatchRequest.Builder create = WatchRequest.newBuilder();
    create
        .getCreateRequestBuilder()
        .setKey(bytes("a"))
        .setStartRevision(start)
        .setProgressNotify(true);
    stream.request(create.build());
    WatchRequest progress =
        WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build();
    client.responses.clear();
    stream.request(progress);
    nanos += Watches.PROGRESS_INTERVAL.toNanos();
    machine.watches().tick();
    assertThat(client.responses).isEmpty();

    put("b", 0);
    stream.request(progress);
    machine.watches().tick();
    assertThat(client.responses)
        .extracting(response -> response.getHeader().getRevision())
        .containsExactly(start - 1, start - 1);
  }

  @Test
  void a_scan_of_a_long_history_yields_to_commands() {
    for (int i = 0; i < 50_000; i++) {
      put("b", 0);
    }
    put("a", 0);
    Client range = new Client();
    watch(range, "a", "b", 1);
    Client single = new Client();
    watch(single, "a", "", 3);
    assertThat(single.keys()).containsExactly("a@50003");
    assertThat(range.keys()).isEmpty();
    put("aa", 0);
    while (!tasks.isEmpty()) {
      assertThat(range.keys()).isEmpty();
      tasks.remove().run();
    }
    assertThat(range.keys()).containsExactly("a@50003", "aa@50004");
  }

  @Test
  void a_watcher_is_cancelled_if_its_unsent_events_are_compacted() {
    Client client = new Client();
    WatchStream stream = watch(client, "a", "", 0);
    client.isReady = false;
    put("a", 0);
    put("a", 0);
    put("a", 0);
    execute(
        Command.of(CompactionRequest.newBuilder().setRevision(5).build()),
        CompactionResponse.parser());
    client.isReady = true;
    stream.send();
    WatchResponse last = client.responses.getLast();
    assertThat(last.getCanceled()).isTrue();
    assertThat(last.getCompactRevision()).isEqualTo(5);
    assertThat(client.keys()).isEmpty();
  }

  @Test
  void watchers_continue_after_a_snapshot_is_installed() throws IOException {
    Client idle = new Client();
    watch(idle, "idle", "", 0);
    Client later = new Client();
    watch(later, "a", "", 9);
    put("a", 0);
    put("a", 0);
    put("a", 0);
    execute(
        Command.of(CompactionRequest.newBuilder().setRevision(5).build()),
        CompactionResponse.parser());
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (var view = machine.snapshot()) {
      view.writeTo(out);
    }
    machine.restore(new ByteArrayInputStream(out.toByteArray()));
    put("idle", 0);
    put("a", 0);
    put("a", 0);
    put("a", 0);
    assertThat(idle.keys()).containsExactly("idle@6");
    assertThat(later.keys()).containsExactly("a@9");
  }

  @Test
  void key_prefix_and_range_watchers_receive_only_matching_events() {
    List<Client> clients = new ArrayList<>();
    for (String[] range :
        new String[][] {{"ab", ""}, {"a", "b"}, {"aa", "ac"}, {"a", "\0"}, {"b", "c"}}) {
      Client client = new Client();
      watch(client, range[0], range[1], 0);
      clients.add(client);
    }
    put("ab", 0);
    assertThat(clients.stream().map(client -> client.keys().size())).containsExactly(1, 1, 1, 1, 0);
    put("abc", 0);
    assertThat(clients.stream().map(client -> client.keys().size())).containsExactly(1, 2, 2, 2, 0);
    put("b", 0);
    assertThat(clients.stream().map(client -> client.keys().size())).containsExactly(1, 2, 2, 3, 1);
  }

  @Test
  @Timeout(300)
  void a_long_key_needs_only_one_lookup_per_watched_prefix_length() {
    Client client = new Client();
    watch(client, "a", "b", 0);
    put("a".repeat(1 << 20), 0);
    assertThat(client.responses.getLast().getEvents(0).getKv().getKey().size()).isEqualTo(1 << 20);
  }
}
