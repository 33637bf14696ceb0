package com.example.local;

import com.example.Messages;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import kafka.tools.StorageTool;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;

/** A single Kafka node in KRaft mode that listens on loopback. */
record Broker(String address, String configFile) {
  static final int PARTITIONS = 3;

  /** Chooses free ports and formats a new data directory. */
  static Broker format() throws IOException {
    Path directory = Files.createTempDirectory("kafka");
    Path file = directory.resolve("server.properties");
    var loopback = InetAddress.getLoopbackAddress();
    try (var clients = new ServerSocket(0, 1, loopback);
        var controller = new ServerSocket(0, 1, loopback)) {
      String address = "127.0.0.1:" + clients.getLocalPort();
      String data = directory.resolve("data").toString().replace('\\', '/');
      String config =
          """
          process.roles=broker,controller
          node.id=1
          listeners=PLAINTEXT://%1$s,CONTROLLER://%2$s
          controller.listener.names=CONTROLLER
          controller.quorum.voters=1@%2$s
          log.dirs=%3$s
          log.cleaner.dedupe.buffer.size=2097152
          auto.create.topics.enable=false
          offsets.topic.replication.factor=1
          offsets.topic.num.partitions=1
          group.initial.rebalance.delay.ms=0
          """
              .formatted(address, "127.0.0.1:" + controller.getLocalPort(), data);
      Files.writeString(file, config);
      String[] format = {"format", "--config=" + file, "--cluster-id=" + Uuid.randomUuid()};
      StorageTool.execute(format, new PrintStream(OutputStream.nullOutputStream()));
      return new Broker(address, file.toString());
    }
  }

  /** Starts the node in this JVM. Closing the result shuts it down. */
  AutoCloseable start() throws IOException {
    var server =
        new KafkaRaftServer(KafkaConfig.fromProps(Utils.loadProps(configFile)), Time.SYSTEM);
    server.startup();
    return server::shutdown;
  }

  Admin admin() {
    return Admin.create(Map.of("bootstrap.servers", address));
  }

  void createTopics() throws Exception {
    var topics =
        Messages.TOPICS.stream().map(name -> new NewTopic(name, PARTITIONS, (short) 1)).toList();
    try (var admin = admin()) {
      admin.createTopics(topics).all().get();
    }
  }
}
