package io.quorate.gateway.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Deadline;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ClientDeadlineTest {
  @Test
  void policy_sees_the_deadline_of_a_filter_but_not_that_of_the_client() {
    Deadline client = Deadline.after(2, TimeUnit.HOURS);
    Deadline filter = client.offset(-1, TimeUnit.HOURS);
    CallOptions options =
        CallOptions.DEFAULT.withOption(ClientDeadline.KEY, new ClientDeadline(client, () -> {}));

    assertThat(ClientDeadline.hidden(options.withDeadline(client)).getDeadline()).isNull();
    assertThat(ClientDeadline.hidden(options.withDeadline(filter)).getDeadline()).isEqualTo(filter);
  }
}
