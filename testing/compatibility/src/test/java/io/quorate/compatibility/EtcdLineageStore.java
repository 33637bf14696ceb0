package io.quorate.compatibility;

import static io.quorate.testsupport.Await.await;

import io.quorate.etcd.EtcdNode;
import io.quorate.etcd.api.ClusterGrpc;
import io.quorate.etcd.api.Member;
import io.quorate.etcd.api.MemberListRequest;
import io.quorate.etcd.process.EtcdProcess;
import io.quorate.harness.Ports;
import io.quorate.raft.transport.grpc.GrpcTransport;
import io.quorate.raft.transport.grpc.GrpcTransportConfig;
import io.quorate.raft.transport.grpc.Lineage;
import io.quorate.raft.transport.grpc.PeerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Compatibility data for the member file of an etcd directory that was restored from a snapshot.
 * The file stores the flags of the first start, and the lineage, which identifies the data that the
 * cluster started from.
 */
final class EtcdLineageStore implements Store {
  @Override
  public void write(Fixture fixture) throws IOException {
    EtcdStore.saveSnapshot(
        fixture,
        EtcdStore.connect(fixture, EtcdNode.start(fixture.directory.resolve("node")).port()));
    EtcdProcess.main(EtcdStore.restoreArguments(fixture, "restored"));
    String file = Files.readString(fixture.directory.resolve("restored/member.json"));
    Matcher lineage = Pattern.compile("\"lineage\":\"(\\p{XDigit}+)\"").matcher(file);
    fixture.remember("lineage", lineage.results().findAny().orElseThrow().group(1));
    fixture.remember("port", fixture.port);
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    int port = Ports.reserve();
    fixture.closing(EtcdStore.serve(fixture, "restored", port).start()).awaitReady("etcd: ready");
    var cluster = ClusterGrpc.newBlockingStub(EtcdStore.connect(fixture, port));
    Member member =
        await()
            .ignoreExceptions()
            .until(
                () -> cluster.memberList(MemberListRequest.getDefaultInstance()).getMembers(0),
                m -> true);
    fixture.report(member.getName(), member.getPeerURLsList());
    // Asks for the lineage as a new member of the cluster does.
    var peer =
        GrpcTransportConfig.builder("shop", 1, new PeerAddress("127.0.0.1", Ports.reserve()))
            .peers(Map.of(member.getID(), new PeerAddress("127.0.0.1", fixture.port)));
    var transport = fixture.closing(new GrpcTransport(peer.build()));
    fixture.report(
        "lineage",
        await().until(() -> Lineage.ofPeers(transport), found -> !found.isEmpty()).values());
  }
}
