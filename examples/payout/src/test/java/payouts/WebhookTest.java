package payouts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.post;

import io.quorate.core.tx.Outcome.Done;
import io.quorate.core.tx.Outcome.Pending;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;

/** The bank's webhook saves the wait for the next hourly poll, whenever it arrives. */
class WebhookTest extends PayoutFixture {
  @Autowired private WebhookController webhooks;

  private int webhook() {
    try {
      return MockMvcBuilders.standaloneSetup(webhooks)
          .build()
          .perform(post("/payouts/{id}/webhook", id.value()))
          .andReturn()
          .getResponse()
          .getStatus();
    } catch (Exception failed) {
      throw new IllegalStateException(failed);
    }
  }

  @Test
  void a_webhook_between_two_polls_ends_the_payout() {
    bank.set(it -> it.pendingFor = MINUTE);
    request();
    clock.advance(MINUTE.multipliedBy(2));
    expect(Pending.class, "paid");

    assertThat(webhook()).isEqualTo(200);

    expect(Done.class, "paid");
  }

  @Test
  void a_webhook_during_the_request_is_asked_to_come_again() {
    List<Integer> statuses = new CopyOnWriteArrayList<>();
    bank.set(it -> it.pendingFor = MINUTE);
    bank.set(it -> it.beforeSearch = () -> statuses.add(webhook()));
    request();
    assertThat(statuses).containsExactly(503);

    bank.set(it -> it.beforeSearch = () -> {});
    clock.advance(MINUTE);
    assertThat(webhook()).isEqualTo(200);

    expect(Done.class, "paid");
  }

  @Test
  void a_webhook_after_the_end_changes_nothing() {
    request();

    assertThat(webhook()).isEqualTo(200);

    expect(Done.class, "paid");
    assertThat(bank.posts()).isOne();
  }
}
