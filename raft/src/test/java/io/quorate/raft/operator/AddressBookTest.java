package io.quorate.raft.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.codec.Codec;
import io.quorate.raft.internal.grpc.OperatorPort;
import io.quorate.raft.transport.grpc.GrpcTransport;
import io.quorate.raft.transport.grpc.GrpcTransportConfig;
import io.quorate.raft.transport.grpc.PeerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which address of node 2 is used. The transports never listen or connect. */
final class AddressBookTest {
  @TempDir Path directory;
  private GrpcTransport transport;
  private Instant now = Instant.ofEpochSecond(1_000);

  @AfterEach
  void close() {
    transport.close();
  }

  private static PeerAddress at(int port) {
    return new PeerAddress("127.0.0.1", port);
  }

  /** Starts node 1 with a configured port for node 2, or with 0 for none. */
  private AddressBook restart(int port) {
    return restart(1, 1, port);
  }

  private AddressBook restart(long self, int ownPort, int port) {
    if (transport != null) {
      close();
    }
    transport =
        new GrpcTransport(
            GrpcTransportConfig.builder("test", self, at(ownPort))
                .peers(port == 0 ? Map.of() : Map.of(2L, at(port)))
                .build());
    return new AddressBook(directory, new OperatorPort(transport), self, at(ownPort), () -> now);
  }

  @Test
  void a_later_add_wins_although_the_clock_was_set_back() {
    restart(10).put(2, at(30));
    now = Instant.EPOCH;

    restart(10).put(2, at(20));

    assertThat(restart(10).all()).containsEntry(2L, at(20));
  }

  @ParameterizedTest
  @CsvSource({"10, 10, 20", "10, 30, 30", "20, 30, 30", "0, 30, 30", "10, 0, 20", "10, 20, 20"})
  void an_override_lasts_until_another_address_is_configured(int before, int after, int used) {
    restart(before).put(2, at(20));

    assertThat(restart(after).all()).containsEntry(2L, at(used));
    assertThat(restart(before).all()).containsEntry(2L, at(20));
  }

  @Test
  void gossip_neither_revives_nor_spreads_an_outdated_override_and_a_later_add_wins() {
    AddressBook book = restart(10);
    book.put(2, at(20));
    List<AddressBook.Entry> gossip = book.entries();

    transport.peers(Map.of(2L, at(30)));
    book.merge(gossip);

    assertThat(book.all()).containsEntry(2L, at(30));
    assertThat(book.entries()).contains(new AddressBook.Entry("2", at(30).toString(), 0));
    book.put(2, at(20));
    assertThat(restart(30).all()).containsEntry(2L, at(20));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 10})
  void a_file_of_an_earlier_release_applies_until_the_next_change(int first) throws IOException {
    Files.writeString(
        directory.resolve("addresses.json"),
        "{\"addresses\":[{\"node\":\"2\",\"address\":\"127.0.0.1:20\",\"version\":1}]}");
    AddressBook book = restart(first);
    transport.peers(Map.of(2L, at(10)));

    assertThat(book.all()).containsEntry(2L, at(20));
    assertThat(restart(10).all()).containsEntry(2L, at(20));
    assertThat(restart(30).all()).containsEntry(2L, at(30));
  }

  @ParameterizedTest
  @ValueSource(longs = {2, 3})
  void a_copy_from_the_moved_node_or_one_without_a_table_keeps_its_override(long writer) {
    restart(writer, 20, 0).put(2, at(20));

    assertThat(restart(10).all()).containsEntry(2L, at(20));
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "5, 6"})
  void a_moved_node_spreads_the_address_at_which_it_is_reached(long version, long next) {
    restart(2, 20, 0).merge(List.of(new AddressBook.Entry("2", at(21).toString(), version)));

    restart(2, 30, 0).merge(List.of(new AddressBook.Entry("2", at(31).toString(), 0)));

    assertThat(restart(2, 30, 0).entries())
        .containsExactly(new AddressBook.Entry("2", at(31).toString(), next));
  }

  record EarlierContents(List<AddressBook.Entry> addresses) {}

  @Test
  void an_earlier_release_reads_the_file() throws IOException {
    restart(10).put(2, at(20));

    byte[] file = Files.readAllBytes(directory.resolve("addresses.json"));

    assertThat(Codec.json(EarlierContents.class).decode(file).addresses()).hasSize(1);
  }
}
