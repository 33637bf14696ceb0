package io.quorate.labs.programs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.raft.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * A replicated queue: "take" issues the next ticket, and "serve" calls the oldest one. It has a
 * mistake for you to find.
 *
 * <p>Every replica must give the same result for each entry of the log.
 */
public final class TicketOffice implements StateMachine {
  private final Queue<Integer> waiting = new ArrayDeque<>();
  private int lastTicket;

  @Override
  public byte[] apply(long index, ByteBuffer command) {
    String result;
    if (UTF_8.decode(command).toString().equals("take")) {
      lastTicket++;
      waiting.add(lastTicket);
      result = "ticket " + lastTicket;
    } else {
      result = waiting.isEmpty() ? "nobody waits" : "serving " + waiting.remove();
    }
    return result.getBytes(UTF_8);
  }

  /** Returns a view of the state. Raft writes it later, while further commands are applied. */
  @Override
  public View snapshot() {
    List<Integer> tickets = List.copyOf(waiting);
    return out -> {
      DataOutputStream data = new DataOutputStream(out);
      data.writeInt(tickets.size());
      for (int ticket : tickets) {
        data.writeInt(ticket);
      }
    };
  }

  /** Replaces the state with a snapshot, from this node or another one. */
  @Override
  public void restore(InputStream in) throws IOException {
    DataInputStream data = new DataInputStream(in);
    waiting.clear();
    for (int left = data.readInt(); left > 0; left--) {
      waiting.add(data.readInt());
    }
  }
}
