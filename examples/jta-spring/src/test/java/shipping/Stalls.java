package shipping;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.api.core.Interceptor;
import org.apache.activemq.artemis.core.protocol.core.Packet;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionXACommitMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionXAPrepareMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionXARollbackMessage;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/**
 * Leaves four branches of one instance prepared in the broker: a sender's and a listener's, each
 * before and after the commit decision. No client can end them until the broker restarts.
 */
final class Stalls implements Interceptor {
  /**
   * The branch qualifier distinguishes a sender from a listener, which enlists the broker first.
   */
  record Kind(String qualifier, boolean isDecided) {}

  final Map<Kind, Xid> branches = new ConcurrentHashMap<>();
  private final ActiveMQServer broker;
  private final int port;

  Stalls(ActiveMQServer broker, int port) {
    this.broker = broker;
    this.port = port;
  }

  /** Returns false to drop a request, whose client then waits for the response. */
  @Override
  public boolean intercept(Packet packet, RemotingConnection client) {
    return switch (packet) {
      case SessionXAPrepareMessage prepare when select(client, prepare.getXid(), false) -> {
        prepareWithoutResponse(prepare.getXid());
        yield false;
      }
      case SessionXACommitMessage commit when !commit.isOnePhase() ->
          !branches.containsValue(commit.getXid()) && !select(client, commit.getXid(), true);
      case SessionXARollbackMessage rollback -> !branches.containsValue(rollback.getXid());
      default -> true;
    };
  }

  private boolean select(RemotingConnection client, Xid xid, boolean isDecided) {
    var kind = new Kind(new String(xid.getBranchQualifier(), US_ASCII), isDecided);
    return client.getTransportLocalAddress().endsWith(":" + port)
        && branches.putIfAbsent(kind, xid) == null;
  }

  private void prepareWithoutResponse(Xid xid) {
    try {
      broker.getResourceManager().getTransaction(xid).prepare();
    } catch (Exception failed) {
      throw new IllegalStateException(failed);
    }
  }
}
