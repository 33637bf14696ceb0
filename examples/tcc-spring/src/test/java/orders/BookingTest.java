package orders;

import static org.assertj.core.api.Assertions.assertThat;

import airline.AirlineApplication;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.support.OpenEntityManagerInViewInterceptor;
import org.springframework.web.client.RestClient;

/** Runs both services on loopback, each with its own database and Spring Boot's default pools. */
class BookingTest {
  @AutoClose
  private final ConfigurableApplicationContext airline =
      AirlineApplication.start("--server.port=0", "--spring.main.banner-mode=off");

  @AutoClose private final ConfigurableApplicationContext orders = startOrders("orders");

  private final RestClient client = RestClient.create();

  @Test
  void an_order_exists_exactly_if_its_seats_are_sold() {
    expect("two seats", "1", new Booking("ada", new Seats("FRA-LIS", 2)), 200);
    expect("the same request", "1", new Booking("ada", new Seats("FRA-LIS", 2)), 200);
    expect("the same ID, another body", "1", new Booking("ada", new Seats("FRA-LIS", 1)), 409);
    expect("two more seats", "2", new Booking("ada", new Seats("FRA-LIS", 2)), 409);
    expect("a blocked customer", "3", new Booking("bob", new Seats("FRA-LIS", 1)), 409);

    // The log and then the barriers delete these rows when their retention periods end.
    orders.getBean(JdbcTemplate.class).batchUpdate("delete from tx_log", "delete from tx_head");
    expect("another body after 7 days", "1", new Booking("ada", new Seats("FRA-LIS", 1)), 409);
    orders.getBean(JdbcTemplate.class).update("delete from tx_barrier");
    airline.getBean(JdbcTemplate.class).update("delete from tx_barrier");
    expect(
        "the first request after 30 days", "1", new Booking("ada", new Seats("FRA-LIS", 2)), 200);
  }

  private void expect(String title, String id, Booking booking, int status) {
    String response = book(orders, id, booking);

    assertThat(response).startsWith(status + " ");
    assertThat(rows(orders, "select status from orders")).containsExactly("booked");
    assertThat(rows(airline, "select status from reservation")).containsExactly("sold");
    assertThat(rows(airline, "select free from flight where id = 'FRA-LIS'")).containsExactly("1");
    System.out.println(title + ": " + response);
  }

  @Test
  void two_services_with_the_same_booking_id_both_get_seats() {
    try (var agency = startOrders("agency")) {
      assertThat(book(orders, "1", new Booking("ada", new Seats("FRA-LIS", 2))))
          .isEqualTo("200 price 300");
      assertThat(book(agency, "1", new Booking("ada", new Seats("FRA-JFK", 5))))
          .isEqualTo("200 price 750");

      assertThat(rows(orders, "select status from orders")).containsExactly("booked");
      assertThat(rows(agency, "select status from orders")).containsExactly("booked");
      assertThat(rows(airline, "select seats from reservation where status = 'sold'"))
          .containsExactlyInAnyOrder("2", "5");
    }
  }

  @Test
  @Tag("long")
  void two_hundred_concurrent_bookings_finish_on_ten_connections_with_open_in_view()
      throws InterruptedException {
    assertThat(orders.getBeansOfType(OpenEntityManagerInViewInterceptor.class)).hasSize(1);
    var booking = new Booking("ada", new Seats("FRA-JFK", 1));
    List<Callable<String>> callers =
        IntStream.range(0, 200)
            .<Callable<String>>mapToObj(id -> () -> book(orders, "load-" + id, booking))
            .toList();

    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      assertThat(threads.invokeAll(callers)).map(Future::get).containsOnly("200 price 150");
    }

    assertThat(rows(orders, "select status from orders")).hasSize(200).containsOnly("booked");
    assertThat(rows(airline, "select status from reservation")).hasSize(200).containsOnly("sold");
    assertThat(rows(airline, "select free from flight where id = 'FRA-JFK'")).containsExactly("0");
    System.out.println("200 concurrent bookings: all Done");
  }

  private ConfigurableApplicationContext startOrders(String name) {
    return OrdersApplication.start(
        "--spring.application.name=" + name,
        "--server.port=0",
        "--spring.main.banner-mode=off",
        "--airline.url=" + url(airline) + "/seats");
  }

  private String book(ApplicationContext service, String id, Booking booking) {
    return client
        .put()
        .uri(url(service) + "/bookings/{id}", id)
        .body(booking)
        .exchange((request, response) ->
            response.getStatusCode().value() + " " + response.bodyTo(String.class));
  }

  private static String url(ApplicationContext service) {
    return "http://127.0.0.1:" + service.getEnvironment().getProperty("local.server.port");
  }

  private static List<String> rows(ApplicationContext service, String query) {
    return service.getBean(JdbcTemplate.class).queryForList(query, String.class);
  }
}
