package tickets;

import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.saga.StepContext;
import io.quorate.spring.Branch;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import lombok.RequiredArgsConstructor;
import org.springframework.stereotype.Service;

/** The steps that change a tenant's database. The caller selects the tenant. */
@Service
@RequiredArgsConstructor
class Bookings {
  private static final int SEATS_MAX = 8;

  private final BookingMapper mapper;

  @Branch(Phase.TRY)
  Long book(StepContext call, Order order) {
    if (order.seats() > SEATS_MAX) {
      throw new Refusal("too many seats");
    }
    var booking = new Booking();
    booking.setOrderId(order.id());
    booking.setSeats(order.seats());
    mapper.insert(booking);
    return Objects.requireNonNull(booking.getId());
  }

  @Branch(Phase.CANCEL)
  void cancel(StepContext call, Order order, Optional<Long> key) {
    key.ifPresentOrElse(
        mapper::deleteById, () -> mapper.deleteByMap(Map.of("order_id", order.id())));
  }

  @Branch(Phase.TRY)
  void issue(StepContext call, Order order, long key, int paid) {
    if (paid < order.cents()) {
      throw new Refusal("underpaid");
    }
    Booking booking = mapper.selectById(key);
    booking.setIssued(true);
    mapper.updateById(booking);
  }
}
