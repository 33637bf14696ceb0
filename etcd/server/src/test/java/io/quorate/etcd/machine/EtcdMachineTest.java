package io.quorate.etcd.machine;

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

/** A node's machine in a group that agrees at once, in time that the test gives. */
class EtcdMachineTest {
  private static final long LEASE = 7;
  private static final int TTL_SECONDS = 10;
  private static final Duration ELECTION = Duration.ofSeconds(1);

  private long nanos = Long.MAX_VALUE - 5; // The clock may begin anywhere.
  private long term = 1;
  private long index;

  /** While set, what is proposed is applied later. */
  private boolean holds;

  /** While set, linearizable reads fail. */
  private boolean failsReads;

  private final List<byte[]> held = new ArrayList<>();

  /** What has to run between two commands. */
  private final Deque<Runnable> tasks = new ArrayDeque<>();

  private final EtcdMachine machine = new EtcdMachine(() -> nanos, ELECTION.toNanos());

  private final class Agreeing implements Group {
    @Override
    public CompletableFuture<byte[]> propose(byte[] command) {
      if (holds) {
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

  private <T> T ask(byte[] command, Parser<T> parser) {
    return Result.read(apply(command), parser);
  }

  private void lead(long nextTerm) {
    term = nextTerm;
    machine.roleChanged(new RoleChange(Role.LEADER, term, 1));
  }

  private void pass(Duration time) {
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
    machine.join(new Agreeing());
    lead(1);
    apply(Command.of(LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(TTL_SECONDS).build()));
    put("leased", LEASE);
  }

  private long secondsLeft() {
    return machine.timeToLive(LeaseTimeToLiveRequest.newBuilder().setID(LEASE).build()).getTTL();
  }

  @Test
  void a_lease_ends_with_its_keys_unless_it_is_renewed() {
    pass(Duration.ofSeconds(9));
    assertThat(machine.renewHere(LEASE)).isTrue();
    pass(Duration.ofSeconds(9));
    assertThat(exists("leased")).isTrue();
    assertThat(secondsLeft()).isEqualTo(1);
    pass(Duration.ofSeconds(1));
    assertThat(exists("leased")).isFalse();
    assertThat(machine.leases().get(LEASE)).isNull();
    assertThat(machine.renewHere(LEASE)).isFalse();
  }

  @Test
  void a_new_leader_gives_each_lease_its_whole_time_and_what_the_old_one_needed_to_notice() {
    pass(Duration.ofSeconds(9));
    machine.roleChanged(new RoleChange(Role.FOLLOWER, 2, 2));
    pass(Duration.ofSeconds(60));
    assertThat(exists("leased")).as("a follower revokes nothing").isTrue();
    assertThat(machine.renewHere(LEASE)).as("nor does it renew").isFalse();
    lead(3);
    pass(Duration.ofSeconds(TTL_SECONDS));
    assertThat(exists("leased")).isTrue();
    pass(ELECTION);
    assertThat(exists("leased")).isFalse();
  }

  @Test
  void what_a_leader_revoked_does_nothing_once_another_term_has_begun() {
    holds = true;
    pass(Duration.ofSeconds(TTL_SECONDS));
    pass(Duration.ofSeconds(1));
    assertThat(held).as("proposed once").hasSize(1);
    term = 2;
    apply(held.getFirst());
    assertThat(exists("leased")).isTrue();
    apply(Command.expire(2, 0, LeaseRevokeRequest.newBuilder().setID(LEASE).build()));
    assertThat(exists("leased")).isFalse();
  }

  /** The leader has proposed to end it, and the renewal is committed first. */
  @Test
  void a_lease_that_was_renewed_in_time_lives_on() {
    holds = true;
    pass(Duration.ofSeconds(TTL_SECONDS));
    assertThat(held).hasSize(1);
    LeaseKeepAliveRequest renew = LeaseKeepAliveRequest.newBuilder().setID(LEASE).build();
    assertThat(ask(Command.of(renew), LeaseKeepAliveResponse.parser()).getTTL())
        .isEqualTo(TTL_SECONDS);
    apply(held.getFirst());
    assertThat(exists("leased")).isTrue();
  }

  @Test
  void a_command_renews_a_lease_and_tells_if_there_is_none() {
    pass(Duration.ofSeconds(9));
    LeaseKeepAliveRequest renew = LeaseKeepAliveRequest.newBuilder().setID(LEASE).build();
    assertThat(ask(Command.of(renew), LeaseKeepAliveResponse.parser()).getTTL())
        .isEqualTo(TTL_SECONDS);
    assertThat(secondsLeft()).isEqualTo(TTL_SECONDS);
    LeaseRevokeRequest revoke = LeaseRevokeRequest.newBuilder().setID(LEASE).build();
    ask(Command.of(revoke), LeaseRevokeResponse.parser());
    assertThat(ask(Command.of(renew), LeaseKeepAliveResponse.parser()).getTTL()).isZero();
    assertThatThrownBy(() -> ask(Command.of(revoke), LeaseRevokeResponse.parser()))
        .isInstanceOf(EtcdError.Refused.class)
        .hasMessage("etcdserver: requested lease not found");
  }

  @Test
  void a_key_belongs_to_the_lease_of_its_last_write() {
    put("leased", 0);
    put("later", LEASE);
    pass(Duration.ofSeconds(TTL_SECONDS));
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
    private final List<WatchResponse> got = new ArrayList<>();
    private boolean isReady = true;

    @Override
    public boolean isReady() {
      return isReady;
    }

    @Override
    public void send(WatchResponse response) {
      got.add(response);
    }

    List<String> keys() {
      return got.stream()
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
  void a_leader_whose_first_read_fails_still_ends_leases() {
    failsReads = true;
    lead(2);
    assertThat(machine.isReady()).isFalse();
    failsReads = false;
    tasks.remove().run();
    pass(Duration.ZERO);
    pass(Duration.ofSeconds(TTL_SECONDS).plus(ELECTION));
    assertThat(machine.leases().get(LEASE)).isNull();
  }

  @Test
  void a_follower_has_recovered_once_it_could_read_from_a_leader() {
    EtcdMachine follower = new EtcdMachine(() -> nanos, ELECTION.toNanos());
    follower.join(new Agreeing());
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
    client.got.clear();
    stream.request(progress);
    nanos += Watches.PROGRESS_INTERVAL.toNanos();
    machine.watches().tick();
    assertThat(client.got).isEmpty();

    put("b", 0);
    stream.request(progress);
    machine.watches().tick();
    assertThat(client.got)
        .extracting(response -> response.getHeader().getRevision())
        .containsExactly(start - 1, start - 1);
  }

  @Test
  void a_long_history_is_searched_between_commands() {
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
  void a_client_that_missed_what_is_compacted_is_told_so() {
    Client client = new Client();
    WatchStream stream = watch(client, "a", "", 0);
    client.isReady = false;
    put("a", 0);
    put("a", 0);
    put("a", 0);
    ask(
        Command.of(CompactionRequest.newBuilder().setRevision(5).build()),
        CompactionResponse.parser());
    client.isReady = true;
    stream.send();
    WatchResponse last = client.got.getLast();
    assertThat(last.getCanceled()).isTrue();
    assertThat(last.getCompactRevision()).isEqualTo(5);
    assertThat(client.keys()).isEmpty();
  }

  @Test
  void watchers_go_on_after_a_snapshot_has_replaced_the_state() throws IOException {
    Client idle = new Client();
    watch(idle, "idle", "", 0);
    Client later = new Client();
    watch(later, "a", "", 9);
    put("a", 0);
    put("a", 0);
    put("a", 0);
    ask(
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
  void watchers_of_keys_prefixes_and_other_ranges_see_their_keys_alone() {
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
  void a_long_key_is_looked_up_once_for_each_length_of_a_prefix() {
    Client client = new Client();
    watch(client, "a", "b", 0);
    put("a".repeat(1 << 20), 0);
    assertThat(client.got.getLast().getEvents(0).getKv().getKey().size()).isEqualTo(1 << 20);
  }
}
