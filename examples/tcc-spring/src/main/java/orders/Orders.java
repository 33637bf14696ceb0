package orders;

import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.spring.Branch;
import io.quorate.tcc.Resource;
import io.quorate.tcc.TccCall;
import jakarta.persistence.EntityManager;
import java.util.Optional;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.RowMapper;
import org.springframework.stereotype.Service;

/** The order as a participant, so that it is confirmed or cancelled together with its seats. */
@Service
class Orders implements Resource<Booking, String> {
  private final EntityManager entities;
  private final JdbcTemplate jdbc;

  Orders(EntityManager entities, JdbcTemplate jdbc) {
    this.entities = entities;
    this.jdbc = jdbc;
  }

  @Override
  @Branch(Phase.TRY)
  public String reserve(TccCall<String> call, Booking booking) {
    if (entities.find(Customer.class, booking.customer()).blocked) {
      throw new Refusal("customer blocked");
    }
    String id = call.tx().value();
    String insert = "insert into orders values (?, ?, ?, ?, 'pending')";
    jdbc.update(insert, id, booking.customer(), booking.seats().flight(), booking.seats().count());
    return id;
  }

  @Override
  @Branch(Phase.CONFIRM)
  public void confirm(TccCall<String> call, Booking booking) {
    jdbc.update("update orders set status = 'booked' where id = ?", call.tx().value());
  }

  @Override
  @Branch(Phase.CANCEL)
  public void cancel(TccCall<String> call, Booking booking) {
    jdbc.update("delete from orders where id = ?", call.tx().value());
  }

  Optional<Booking> find(TxId id) {
    RowMapper<Booking> booking =
        (row, number) -> new Booking(row.getString(1), new Seats(row.getString(2), row.getInt(3)));
    String select = "select customer, flight, seats from orders where id = ?";
    return jdbc.query(select, booking, id.value()).stream().findFirst();
  }
}
