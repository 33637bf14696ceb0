package shop;

import io.quorate.core.tx.Phase;
import io.quorate.saga.StepContext;
import io.quorate.spring.Branch;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;

@Service
class Orders {
  private final JdbcTemplate jdbc;

  Orders(JdbcTemplate jdbc) {
    this.jdbc = jdbc;
  }

  @Branch(Phase.TRY)
  void reserve(Order order) {
    jdbc.update("update orders set reserved = reserved + 1 where id = ?", order.id());
  }

  @Branch(Phase.CANCEL)
  void release(Order order) {
    jdbc.update("update orders set reserved = reserved - 1 where id = ?", order.id());
  }

  @Branch(Phase.TRY)
  void finish(StepContext call, Order order) {
    String status = call.undoReason().orElse("done");
    jdbc.update("update orders set status = ? where id = ?", status, order.id());
  }
}
