package io.quorate.etcdsim.differential;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.quorate.etcd.EtcdFake;
import io.quorate.etcd.api.AlarmRequest;
import io.quorate.etcd.api.AlarmType;
import io.quorate.etcd.api.CampaignRequest;
import io.quorate.etcd.api.CampaignResponse;
import io.quorate.etcd.api.CompactionResponse;
import io.quorate.etcd.api.ElectionGrpc;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.LeaderKey;
import io.quorate.etcd.api.LeaderRequest;
import io.quorate.etcd.api.LeaseGrantRequest;
import io.quorate.etcd.api.LeaseGrpc;
import io.quorate.etcd.api.LeaseLeasesRequest;
import io.quorate.etcd.api.LeaseRevokeRequest;
import io.quorate.etcd.api.LeaseTimeToLiveRequest;
import io.quorate.etcd.api.LockGrpc;
import io.quorate.etcd.api.LockRequest;
import io.quorate.etcd.api.MaintenanceGrpc;
import io.quorate.etcd.api.MoveLeaderRequest;
import io.quorate.etcd.api.ProclaimRequest;
import io.quorate.etcd.api.PutRequest;
import io.quorate.etcd.api.ResignRequest;
import io.quorate.etcd.api.ResponseHeader;
import io.quorate.etcd.api.UnlockRequest;
import io.quorate.etcd.api.WatchRequest;
import io.quorate.etcdsim.process.Nodes;
import io.quorate.etcdsim.process.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs random request sequences ("programs") against etcd and our server, and records any
 * difference in their responses. Each program starts from the state that the previous one left.
 */
final class Programs implements AutoCloseable {
  private static final int STEPS = 20;
  private static final int DIFFERENCES_MAX = 3;

  /** Generous, because a busy machine can stall the etcd process for seconds. */
  private static final long WATCH_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final Nodes real;
  private final EtcdFake ours;
  private final ServerClient expected;
  private final ServerClient found;
  private final Coverage coverage;
  private final List<String> differences;
  private final List<String> steps = new ArrayList<>();

  /** Gets a permit for each response on either watch stream. */
  private final Semaphore arrivals = new Semaphore(0);

  private Requests requests = new Requests(new SplittableRandom(0));

  /**
   * Starts both servers.
   *
   * @param directory for the data of etcd
   */
  Programs(Program etcd, Path directory, Coverage coverage, List<String> differences)
      throws IOException {
    real = Nodes.start(etcd, 1, directory, List.of("--unsafe-no-fsync"));
    ours = EtcdFake.start();
    expected = new ServerClient(real.channel(0));
    found = new ServerClient(ours.channel());
    this.coverage = coverage;
    this.differences = differences;
  }

  /** Runs one program. Returns false if the servers have diverged and cannot be reused. */
  boolean run(long seed) {
    steps.clear();
    Requests next = new Requests(new SplittableRandom(seed));
    next.revision = requests.revision;
    next.compacted = requests.compacted;
    requests = next;
    int before = differences.size();
    boolean watches = requests.oneIn(12);
    // A program either watches past revisions or cancels watchers, never both: the events that a
    // lagging watcher gets before its cancellation depend on timing.
    boolean fromPast = requests.oneIn(2);
    if (watches && requests.oneIn(2)) {
      // Compact only before watching: the effect on a lagging watcher depends on timing.
      compact(seed);
    }
    ServerClient.@Nullable WatchRecorder expectedWatch = watches ? expected.watch(arrivals) : null;
    ServerClient.@Nullable WatchRecorder foundWatch = watches ? found.watch(arrivals) : null;
    if (expectedWatch != null && foundWatch != null) {
      create(Requests.watchSentinel(), expectedWatch, foundWatch);
    }
    for (int step = 0; step < STEPS && differences.size() == before; step++) {
      if (expectedWatch != null && foundWatch != null && requests.oneIn(3)) {
        WatchRequest request = requests.watch(fromPast);
        coverage.add(request);
        steps.add("watch " + ServerClient.text(request));
        if (request.hasCancelRequest()) {
          awaitWatchersCaughtUp(seed, expectedWatch, foundWatch);
        }
        create(request, expectedWatch, foundWatch);
        if (request.hasCancelRequest()) {
          // Cancelling an unknown watcher has no response, so use another request as a barrier.
          create(Requests.watchNothing(), expectedWatch, foundWatch);
        }
      } else if (watches && requests.oneIn(6)) {
        compare(seed, KVGrpc.getTxnMethod(), requests.writeAndDelete());
      } else {
        step(seed, watches);
      }
    }
    if (expectedWatch != null && foundWatch != null) {
      if (differences.size() == before) {
        awaitWatchersCaughtUp(seed, expectedWatch, foundWatch);
        awaitEqual(seed, expectedWatch, foundWatch);
      }
      expectedWatch.close();
      foundWatch.close();
    }
    return differences.size() < DIFFERENCES_MAX && differences.size() == before;
  }

  /** Sends a watch request to both servers, and waits until all creations are acknowledged. */
  private void create(
      WatchRequest request,
      ServerClient.WatchRecorder expectedWatch,
      ServerClient.WatchRecorder foundWatch) {
    expectedWatch.send(request);
    foundWatch.send(request);
    while (!expectedWatch.isAcknowledged() || !foundWatch.isAcknowledged()) {
      arrivals.acquireUninterruptibly();
    }
  }

  /**
   * Writes a sentinel key, and waits until the synced watchers have received all earlier events.
   */
  private void awaitWatchersCaughtUp(
      long seed, ServerClient.WatchRecorder expectedWatch, ServerClient.WatchRecorder foundWatch) {
    PutRequest last = PutRequest.newBuilder().setKey(Requests.SENTINEL_KEY).build();
    // The first sentinel event may overtake pending events of other watchers; the second cannot.
    for (int round = 0; round < 2; round++) {
      int before = expectedWatch.sentinelEvents();
      int oursBefore = foundWatch.sentinelEvents();
      compare(seed, KVGrpc.getPutMethod(), last);
      long end = System.nanoTime() + WATCH_TIMEOUT_NANOS;
      while (expectedWatch.sentinelEvents() == before
          || foundWatch.sentinelEvents() == oursBefore) {
        if (System.nanoTime() - end > 0) {
          recordDifference(seed, expectedWatch.transcript(0), foundWatch.transcript(0));
          return;
        }
        awaitResponse();
      }
    }
  }

  /** Waits until both streams have delivered the same responses, or records a difference. */
  private void awaitEqual(
      long seed, ServerClient.WatchRecorder expectedWatch, ServerClient.WatchRecorder foundWatch) {
    long end = System.nanoTime() + WATCH_TIMEOUT_NANOS;
    while (!expectedWatch.isAcknowledged()
        || !foundWatch.isAcknowledged()
        || !expectedWatch
            .transcript(requests.compacted)
            .equals(foundWatch.transcript(requests.compacted))) {
      if (System.nanoTime() - end > 0) {
        recordDifference(
            seed,
            expectedWatch.transcript(requests.compacted),
            foundWatch.transcript(requests.compacted));
        return;
      }
      awaitResponse();
    }
  }

  private void awaitResponse() {
    try {
      boolean unused = arrivals.tryAcquire(1, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void step(long seed, boolean watches) {
    switch (requests.random(40)) {
      case 0, 1, 2, 3, 4, 5, 6, 7, 8, 9 -> compare(seed, KVGrpc.getRangeMethod(), requests.range());
      case 10, 11, 12, 13, 14, 15, 16, 17 -> compare(seed, KVGrpc.getPutMethod(), requests.put());
      case 18, 19, 20 -> compare(seed, KVGrpc.getDeleteRangeMethod(), requests.delete());
      case 21, 22, 23, 24, 25, 26, 27, 28 -> compare(seed, KVGrpc.getTxnMethod(), requests.txn());
      case 29 -> {
        if (!watches) {
          compact(seed);
        }
      }
      case 30, 31, 32 -> grant(seed);
      case 33 ->
          compare(
              seed,
              LeaseGrpc.getLeaseRevokeMethod(),
              LeaseRevokeRequest.newBuilder().setID(requests.lease()).build());
      case 34 -> renew(seed);
      case 35 ->
          compare(
              seed,
              LeaseGrpc.getLeaseTimeToLiveMethod(),
              LeaseTimeToLiveRequest.newBuilder()
                  .setID(requests.lease())
                  .setKeys(requests.oneIn(2))
                  .build());
      case 36 ->
          compare(seed, LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance());
      case 37 -> lock(seed);
      case 38 -> elect(seed);
      default -> maintain(seed);
    }
  }

  private void compact(long seed) {
    var request = requests.compact();
    Object result = compare(seed, KVGrpc.getCompactMethod(), request);
    if (result instanceof CompactionResponse) {
      requests.compacted = request.getRevision();
    }
  }

  private void grant(long seed) {
    if (requests.oneIn(6)) {
      // This lease can expire before it is revoked, so the revocation is not compared.
      long lease = 50;
      LeaseGrantRequest request =
          LeaseGrantRequest.newBuilder().setID(lease).setTTL(requests.random(4) - 1).build();
      compare(seed, LeaseGrpc.getLeaseGrantMethod(), request);
      LeaseRevokeRequest end = LeaseRevokeRequest.newBuilder().setID(lease).build();
      expected.call(LeaseGrpc.getLeaseRevokeMethod(), end).join();
      found.call(LeaseGrpc.getLeaseRevokeMethod(), end).join();
    } else {
      LeaseGrantRequest request = requests.grant();
      if (request.getID() != 0) {
        compare(seed, LeaseGrpc.getLeaseGrantMethod(), request);
      }
    }
  }

  private void renew(long seed) {
    long lease = requests.lease();
    steps.add("renew " + lease);
    check(seed, "LeaseKeepAlive", expected.renew(lease), found.renew(lease));
  }

  /** Returns a name that is unique to the program, so that locks and elections never block. */
  private ByteString name(long seed) {
    return ByteString.copyFromUtf8("x" + seed);
  }

  private void lock(long seed) {
    long lease = requests.lease();
    if (lease == 0) {
      return;
    }
    compare(
        seed,
        LockGrpc.getLockMethod(),
        LockRequest.newBuilder().setName(name(seed)).setLease(lease).build());
    ByteString key = name(seed).concat(ByteString.copyFromUtf8("/" + Long.toString(lease, 16)));
    compare(
        seed,
        LockGrpc.getUnlockMethod(),
        UnlockRequest.newBuilder().setKey(requests.oneIn(20) ? ByteString.EMPTY : key).build());
    compare(seed, LockGrpc.getUnlockMethod(), UnlockRequest.newBuilder().setKey(key).build());
  }

  private void elect(long seed) {
    LeaderRequest election = LeaderRequest.newBuilder().setName(name(seed)).build();
    compare(seed, ElectionGrpc.getLeaderMethod(), election);
    long lease = requests.lease();
    if (lease == 0) {
      return;
    }
    LeaderKey leader = LeaderKey.newBuilder().setName(name(seed)).setLease(lease).build();
    for (int round = 0; round < 2; round++) {
      Object result =
          compare(
              seed,
              ElectionGrpc.getCampaignMethod(),
              CampaignRequest.newBuilder()
                  .setName(name(seed))
                  .setLease(lease)
                  .setValue(ByteString.copyFromUtf8("v" + requests.random(2)))
                  .build());
      if (result instanceof CampaignResponse won) {
        leader = won.getLeader();
      }
    }
    compare(seed, ElectionGrpc.getLeaderMethod(), election);
    ProclaimRequest.Builder proclaim = ProclaimRequest.newBuilder().setLeader(leader);
    compare(seed, ElectionGrpc.getProclaimMethod(), proclaim.setValue(name(seed)).build());
    compare(
        seed, ElectionGrpc.getResignMethod(), ResignRequest.newBuilder().setLeader(leader).build());
    compare(seed, ElectionGrpc.getProclaimMethod(), proclaim.build());
    if (requests.oneIn(4)) {
      compare(seed, ElectionGrpc.getResignMethod(), ResignRequest.getDefaultInstance());
      compare(seed, ElectionGrpc.getProclaimMethod(), ProclaimRequest.getDefaultInstance());
    }
  }

  private void maintain(long seed) {
    if (requests.oneIn(2)) {
      compare(
          seed,
          MaintenanceGrpc.getMoveLeaderMethod(),
          MoveLeaderRequest.newBuilder().setTargetID(2 + requests.random(9)).build());
      return;
    }
    AlarmRequest.Builder alarm =
        AlarmRequest.newBuilder().setMemberID(7).setAlarm(AlarmType.NOSPACE);
    compare(
        seed,
        MaintenanceGrpc.getAlarmMethod(),
        alarm.setAction(AlarmRequest.AlarmAction.ACTIVATE).build());
    compare(seed, KVGrpc.getPutMethod(), requests.put());
    compare(seed, KVGrpc.getDeleteRangeMethod(), requests.delete());
    compare(seed, KVGrpc.getRangeMethod(), requests.range());
    compare(seed, LeaseGrpc.getLeaseGrantMethod(), requests.grant());
    compare(
        seed,
        MaintenanceGrpc.getAlarmMethod(),
        alarm.setAction(AlarmRequest.AlarmAction.GET).build());
    alarm.setAction(AlarmRequest.AlarmAction.DEACTIVATE);
    compare(seed, MaintenanceGrpc.getAlarmMethod(), alarm.build());
    compare(seed, MaintenanceGrpc.getAlarmMethod(), alarm.build());
  }

  private <Q extends Message, R> Object compare(
      long seed, MethodDescriptor<Q, R> method, Q request) {
    coverage.add(request);
    String name = method.getBareMethodName();
    steps.add(name + " " + ServerClient.text(request));
    return check(
        seed, String.valueOf(name), expected.call(method, request), found.call(method, request));
  }

  private Object check(
      long seed,
      String method,
      CompletableFuture<Object> etcdCall,
      CompletableFuture<Object> ourCall) {
    Object result = etcdCall.join();
    Object ourResult = ourCall.join();
    coverage.recordOutcome(method, result);
    if (!result.equals(ourResult)) {
      recordDifference(seed, ServerClient.text(result), ServerClient.text(ourResult));
    }
    if (result instanceof Message message) {
      var header = message.getDescriptorForType().findFieldByName("header");
      if (header != null && message.hasField(header)) {
        requests.revision = ((ResponseHeader) message.getField(header)).getRevision();
      }
    }
    return result;
  }

  private void recordDifference(long seed, String etcd, String quorate) {
    String last = String.join("\n", steps.subList(Math.max(0, steps.size() - 4), steps.size()));
    String difference =
        "seed %d, after%n%s%netcd:    %s%nquorate: %s".formatted(seed, last, etcd, quorate);
    System.out.println(difference); // Print it now; the test may run for minutes more.
    differences.add(difference);
  }

  @Override
  public void close() {
    expected.close();
    found.close();
    ours.close();
    real.close();
  }
}
