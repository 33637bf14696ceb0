package io.quorate.etcd.process;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.quorate.core.internal.cli.Usage;
import io.quorate.core.time.Ticker;
import io.quorate.core.wal.WalException;
import io.quorate.etcd.api.CompactionRequest;
import io.quorate.etcd.machine.Command;
import io.quorate.etcd.machine.Quota;
import io.quorate.etcd.server.EtcdMember;
import io.quorate.etcd.server.EtcdServer;
import io.quorate.etcd.server.MemberChanges;
import io.quorate.etcd.store.Store;
import io.quorate.raft.RaftServer;
import io.quorate.raft.ServerConfig;
import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.core.Role;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.operator.OperatorService;
import io.quorate.raft.operator.RaftOperator;
import io.quorate.raft.storage.StorageException;
import io.quorate.raft.transport.TransportException;
import io.quorate.raft.transport.grpc.GrpcTls;
import io.quorate.raft.transport.grpc.GrpcTransport;
import io.quorate.raft.transport.grpc.GrpcTransportConfig;
import io.quorate.raft.transport.grpc.PeerAddress;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/** A node as a process of its own, until it is asked to end. */
public final class EtcdProcess implements AutoCloseable {
  private final EtcdMember member;
  private final StatusPages pages;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("quorate-etcd-compaction").factory());

  private EtcdProcess(EtcdMember member, StatusPages pages, AutoCompaction compaction) {
    this.member = member;
    this.pages = pages;
    var unused =
        timer.scheduleWithFixedDelay(
            () -> member.node().execute(() -> compact(compaction)), 1, 1, SECONDS);
  }

  private void compact(AutoCompaction compaction) {
    Store store = member.machine().keys().latest();
    long revision = compaction.due(Ticker.system().nanos(), store.revision());
    if (revision > store.compacted() && member.node().role().role() == Role.LEADER) {
      var unused =
          member
              .group()
              .propose(Command.of(CompactionRequest.newBuilder().setRevision(revision).build()));
    }
  }

  /** See {@code quorate etcd --help}. */
  public static void main(String[] arguments) {
    List<String> all = Arrays.asList(arguments);
    Usage usage = new Usage("etcd");
    if (usage.printHelpIfAsked(all, System.out)) {
      return;
    }
    try {
      if (!all.isEmpty() && all.getFirst().equals("restore")) {
        System.out.println(Restore.run(all.subList(1, all.size())));
        return;
      }
      serve(Flags.read(all, System.getenv()));
    } catch (IllegalArgumentException e) {
      System.exit(usage.reject(e, System.err));
    } catch (IOException
        | UncheckedIOException
        | WalException
        | StorageException
        | TransportException e) {
      System.err.println("etcd: " + e.getMessage());
      System.exit(1);
    }
  }

  private static void serve(Flags flags) throws IOException {
    EtcdProcess process = start(flags);
    System.out.printf(
        "etcd: ready, member %s of cluster %s, clients at %s%n",
        Long.toUnsignedString(process.member.node().self(), 16),
        flags.get(Flags.CLUSTER_TOKEN),
        String.join(",", clientUrls(flags)));
    CountDownLatch end = new CountDownLatch(1);
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> {
                  process.close();
                  end.countDown();
                }));
    try {
      end.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  static EtcdProcess start(Flags flags) throws IOException {
    Cluster cluster = Cluster.of(flags);
    Urls clients = Urls.of(flags, Flags.LISTEN_CLIENT_URLS);
    CoreConfig core = core(flags, cluster);
    long quota = flags.number(Flags.QUOTA_BYTES, 0);
    quota = quota == 0 ? Quota.defaultBytes() : quota;
    AutoCompaction compaction = AutoCompaction.of(flags, Ticker.system().nanos());
    List<InetSocketAddress> metrics =
        flags.isSet(Flags.LISTEN_METRICS_URLS)
            ? Urls.of(flags, Flags.LISTEN_METRICS_URLS).addresses()
            : List.of();
    SslContext tls = tls(flags, clients);
    GrpcTransport transport = new GrpcTransport(transport(flags, cluster));
    boolean isFounder = isFounder(flags, cluster);
    ServerConfig config = ServerConfig.of(cluster.self(), directory(flags));
    RaftMetricsPage raftMetrics = metrics.isEmpty() ? null : new RaftMetricsPage();
    RaftServer raft =
        RaftServer.open(
            raftMetrics == null ? config : config.telemetry(raftMetrics.telemetry()), transport);
    RaftOperator operator =
        OperatorService.start(raft, transport, requireNonNull(cluster.peers().get(cluster.self())))
            .operator();
    EtcdMember member =
        EtcdMember.start(
            new EtcdServer.Identity(
                cluster.id(), cluster.self(), cluster.members(), core.electionTimeout(), quota),
            raft,
            core,
            isFounder ? cluster.voters() : Membership.NONE,
            EtcdServer.sockets(clients.addresses(), tls));
    member
        .server()
        .allow(
            new MemberChanges(
                member.node(),
                operator,
                urls -> MemberIds.member(urls, flags.get(Flags.CLUSTER_TOKEN))),
            isFounder);
    member.server().advertise(clientUrls(flags));
    if (cluster.members().size() == 1) {
      member.node().campaign();
    }
    try {
      return new EtcdProcess(
          member, StatusPages.open(metrics, member, quota, raftMetrics), compaction);
    } catch (IOException e) {
      member.close();
      throw e;
    }
  }

  private static CoreConfig core(Flags flags, Cluster cluster) {
    Duration election = Duration.ofMillis(flags.number(Flags.ELECTION_TIMEOUT, 10));
    Duration heartbeat = Duration.ofMillis(flags.number(Flags.HEARTBEAT_INTERVAL, 1));
    if (heartbeat.multipliedBy(5).compareTo(election) > 0) {
      throw flags.wrong(Flags.ELECTION_TIMEOUT, "at least 5 times the heartbeat interval");
    }
    return CoreConfig.builder(cluster.self())
        .electionTimeout(election)
        .heartbeatInterval(heartbeat)
        .build();
  }

  static Path directory(Flags flags) {
    return Path.of(
        flags.isSet(Flags.DATA_DIR) ? flags.get(Flags.DATA_DIR) : flags.get(Flags.NAME) + ".etcd");
  }

  private static boolean isFounder(Flags flags, Cluster cluster) {
    String state = flags.get(Flags.CLUSTER_STATE);
    if (!state.equals("new") && !state.equals("existing")) {
      throw flags.wrong(Flags.CLUSTER_STATE, "new or existing");
    }
    if (state.equals("existing")
        && cluster.members().size() == 1
        && !Files.isDirectory(directory(flags).resolve("log"))) {
      throw flags.wrong(
          Flags.CLUSTER_STATE, "new: there is no data, and no other member in --" + Flags.CLUSTER);
    }
    return state.equals("new");
  }

  private static List<String> clientUrls(Flags flags) {
    return Urls.of(
            flags,
            flags.isSet(Flags.ADVERTISE_CLIENT_URLS)
                ? Flags.ADVERTISE_CLIENT_URLS
                : Flags.LISTEN_CLIENT_URLS)
        .texts();
  }

  private static GrpcTransportConfig transport(Flags flags, Cluster cluster) throws IOException {
    Urls urls = Urls.of(flags, Flags.LISTEN_PEER_URLS);
    if (urls.all().size() > 1) {
      throw flags.wrong(Flags.LISTEN_PEER_URLS, "one URL");
    }
    GrpcTls tls = null;
    if (urls.isEncrypted()) {
      tls =
          new GrpcTls(
              file(flags, Flags.PEER_CERT_FILE).toPath(),
              file(flags, Flags.PEER_KEY_FILE).toPath(),
              file(flags, Flags.PEER_TRUSTED_CA_FILE).toPath(),
              flags.isOn(Flags.PEER_CLIENT_CERT_AUTH));
    }
    String token = flags.get(Flags.CLUSTER_TOKEN);
    if (tls != null) {
      requireName(flags, tls.certificateChain(), GrpcTls.nameOf(token, cluster.self()));
    }
    InetSocketAddress own = urls.addresses().getFirst();
    return GrpcTransportConfig.builder(
            token, cluster.self(), new PeerAddress(own.getHostString(), own.getPort()))
        .peers(cluster.peers())
        .tls(tls)
        .build();
  }

  /** The other members accept only a certificate with this member's name. */
  private static void requireName(Flags flags, Path certificate, String name) throws IOException {
    try (InputStream pem = Files.newInputStream(certificate)) {
      X509Certificate own =
          (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(pem);
      Collection<List<?>> names = own.getSubjectAlternativeNames();
      if (names != null && names.stream().anyMatch(each -> each.get(1).equals(name))) {
        return;
      }
    } catch (CertificateException unreadable) {
      throw flags.wrong(Flags.PEER_CERT_FILE, "a certificate, PEM");
    }
    throw flags.wrong(
        Flags.PEER_CERT_FILE, "a certificate with the alternative name 'URI:%s'".formatted(name));
  }

  private static @Nullable SslContext tls(Flags flags, Urls clients) {
    if (!clients.isEncrypted()) {
      return null;
    }
    File certificate = file(flags, Flags.CERT_FILE);
    File key = file(flags, Flags.KEY_FILE);
    try {
      boolean isMutual = flags.isOn(Flags.CLIENT_CERT_AUTH);
      File trust = isMutual ? file(flags, Flags.TRUSTED_CA_FILE) : certificate;
      return new GrpcTls(certificate.toPath(), key.toPath(), trust.toPath(), isMutual)
          .serverContext();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "--%s: %s, --%s: %s (expected: a certificate and its key, PEM): %s"
              .formatted(Flags.CERT_FILE, certificate, Flags.KEY_FILE, key, e.getMessage()),
          e);
    }
  }

  private static File file(Flags flags, String name) {
    File file = new File(flags.get(name));
    if (!file.isFile()) {
      throw flags.wrong(name, "a PEM file");
    }
    return file;
  }

  @Override
  public void close() {
    timer.shutdownNow();
    pages.close();
    member.close();
  }
}
