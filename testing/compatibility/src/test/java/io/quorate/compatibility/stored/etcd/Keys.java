package io.quorate.compatibility.stored.etcd;

import static io.quorate.compatibility.stored.Readers.digest;
import static io.quorate.compatibility.stored.Readers.get;
import static io.quorate.compatibility.stored.Readers.waitUntil;
import static io.quorate.compatibility.stored.etcd.Etcd.ALL;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.quorate.compatibility.stored.Fixture;
import io.quorate.etcd.api.AlarmMember;
import io.quorate.etcd.api.AlarmRequest;
import io.quorate.etcd.api.KeyValue;
import io.quorate.etcd.api.LeaseLeasesRequest;
import io.quorate.etcd.api.LeaseRevokeRequest;
import io.quorate.etcd.api.LeaseTimeToLiveRequest;
import io.quorate.etcd.api.RangeRequest;
import io.quorate.etcd.api.RangeResponse;
import io.quorate.etcd.api.WatchCreateRequest;
import io.quorate.etcd.api.WatchGrpc;
import io.quorate.etcd.api.WatchRequest;
import io.quorate.registry.Configuration;
import io.quorate.registry.EtcdAddress;
import io.quorate.registry.HeldLock;
import io.quorate.registry.Instance;
import io.quorate.registry.Registry;
import io.quorate.registry.RegistryConfig;
import io.quorate.resilience.PolicyConfig;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Reads the keys of an etcd with their history, its leases, and the keys of a registry. */
final class Keys {

  /** The oldest revision that is not compacted. */
  private static final long OLDEST = 4;

  private Keys() {}

  private static Registry connect(Etcd etcd) {
    return Registry.connect(
        EtcdAddress.of(etcd.channel()),
        RegistryConfig.defaults()
            .ttl(Duration.ofHours(1))
            .timeout(Duration.ofSeconds(30))
            .watchTimeout(Duration.ofSeconds(30)));
  }

  /** Reports the stored state, and then the results of further requests. */
  static void read(Etcd etcd, Fixture fixture) throws Exception {
    RangeResponse now = at(etcd, 0);
    long last = now.getHeader().getRevision();
    fixture.report("revision %d has %d keys".formatted(last, now.getCount()));
    now.getKvsList().forEach(each -> fixture.report("now: " + describe(each)));
    for (long revision : new long[] {OLDEST - 1, OLDEST, OLDEST + 4}) {
      try {
        at(etcd, revision)
            .getKvsList()
            .forEach(kv -> fixture.report("at " + revision + ": " + describe(kv)));
      } catch (StatusRuntimeException refused) {
        fixture.report("at " + revision + ": " + refused.getStatus().getCode());
      }
    }
    history(etcd, last, fixture);
    List<Long> leases =
        etcd.leases().leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList().stream()
            .map(lease -> lease.getID())
            .sorted()
            .toList();
    for (long id : leases) {
      var lease =
          etcd.leases()
              .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build());
      fixture.report(
          "lease %x of %d s has %s"
              .formatted(
                  id,
                  lease.getGrantedTTL(),
                  lease.getKeysList().stream().map(Keys::text).sorted().toList()));
    }
    for (AlarmMember alarm :
        etcd.maintenance().alarm(AlarmRequest.getDefaultInstance()).getAlarmsList()) {
      fixture.report("alarm %s of member %x".formatted(alarm.getAlarm(), alarm.getMemberID()));
      etcd.maintenance()
          .alarm(
              AlarmRequest.newBuilder()
                  .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                  .setMemberID(alarm.getMemberID())
                  .setAlarm(alarm.getAlarm())
                  .build());
    }
    fixture.report("one more write makes revision " + etcd.put("price", "70"));
    try (Registry registry = connect(etcd)) {
      read(registry, fixture);
      for (long id : leases) {
        etcd.leases().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build());
      }
      try (HeldLock lock = get(registry.lock("jobs"))) {
        fixture.report("without leases the lock is free; a later token: " + (lock.token() > last));
      }
    }
    fixture.report("and the keys under leases are '%s'".formatted(etcd.get("leased/one")));
  }

  private static RangeResponse at(Etcd etcd, long revision) {
    return etcd.keys()
        .range(
            RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).setRevision(revision).build());
  }

  private static void history(Etcd etcd, long last, Fixture fixture) throws Exception {
    var watch =
        WatchGrpc.newBlockingV2Stub(etcd.channel()).withDeadlineAfter(60, TimeUnit.SECONDS).watch();
    var all = WatchCreateRequest.newBuilder().setKey(ALL).setRangeEnd(ALL);
    watch.write(WatchRequest.newBuilder().setCreateRequest(all.setStartRevision(OLDEST)).build());
    for (long seen = 0; seen < last; ) {
      var answer = watch.read();
      assertThat(!answer.getCanceled()).as(String.valueOf(answer)).isTrue();
      for (var event : answer.getEventsList()) {
        fixture.report(event.getType() + " " + describe(event.getKv()));
        seen = event.getKv().getModRevision();
      }
    }
    watch.cancel("all is seen", null);
  }

  private static void read(Registry registry, Fixture fixture) throws Exception {
    for (String service : get(registry.services())) {
      try (var view = registry.view(service)) {
        get(view.first()).instances().forEach(each -> fixture.report(describe(each)));
      }
    }
    Configuration limits = registry.configuration("limits");
    fixture.report("limits are " + new TreeMap<>(get(limits.entries())));
    for (Configuration.Version each : get(limits.history())) {
      fixture.report(
          "limits %d of %s: %s".formatted(each.number(), each.at(), new TreeMap<>(each.entries())));
    }
    long number = get(limits.rollback(3));
    fixture.report("back to 3 is version %d: %s".formatted(number, get(limits.entries())));
    try (var policy =
        registry.config("stock", entries -> PolicyConfig.parse(entries.get("policy")))) {
      // Its text has the names pauseFirst, pauseMax and retryShare.
      PolicyConfig stored = get(policy.first()).value().orElseThrow();
      fixture.report(
          "the policy has the backoff %s to %s, the retry budget %s and the timeout %s"
              .formatted(
                  stored.backoff(), stored.backoffMax(), stored.retryBudget(), stored.timeout()));
    }
    try (var election = registry.election("scheduler")) {
      waitUntil("a leader is seen", () -> election.leader().isPresent());
      var leader = election.leader().orElseThrow();
      fixture.report("%s leads with token %d".formatted(leader.value(), leader.token()));
    }
    fixture.report(
        "the lock is free: " + registry.lock("jobs", Duration.ofMillis(300)).isPresent());
  }

  static String describe(Instance each) {
    return "%s/%s is %s at %s %s, zone '%s', weight %d, %s"
        .formatted(
            each.service(),
            each.id(),
            each.status(),
            each.host(),
            new TreeMap<>(each.ports()),
            each.zone(),
            each.weight(),
            new TreeMap<>(each.metadata()));
  }

  private static String describe(KeyValue each) {
    return "%s = %s, created %d, changed %d, version %d, lease %x"
        .formatted(
            text(each.getKey()),
            text(each.getValue()),
            each.getCreateRevision(),
            each.getModRevision(),
            each.getVersion(),
            each.getLease());
  }

  private static String text(ByteString bytes) {
    String text = bytes.toStringUtf8();
    return text.matches("[ -~]{0,200}") ? text : '<' + digest(bytes.toByteArray()) + '>';
  }
}
