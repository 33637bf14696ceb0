package tickets;

import com.baomidou.dynamic.datasource.annotation.DSTransactional;
import io.quorate.core.tx.TxId;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import lombok.RequiredArgsConstructor;
import org.springframework.stereotype.Service;

/** Changes an order and its saga in one transaction, in the primary database. */
@Service
@RequiredArgsConstructor
class Orders {
  private final DataSource dataSource;
  private final OrderMapper mapper;
  private final SagaCoordinator coordinator;
  private final SagaDefinition<Order> saga;

  @DSTransactional
  public void place(Order order) throws SQLException {
    try (Connection connection = dataSource.getConnection()) {
      coordinator.startWithin(saga, new TxId(order.id()), order, connection);
    }
    mapper.insert(order);
  }

  @DSTransactional
  public void pay(String id, int cents) throws SQLException {
    try (Connection connection = dataSource.getConnection()) {
      coordinator.signalWithin(new TxId(id), TicketSaga.PAID, cents, connection);
    }
    mapper.setPaid(id, cents);
  }
}
