package io.quorate.demo.order;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.api.HttpBody;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.IndeterminateException;
import io.quorate.core.tx.log.LogFullException;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.machine.RequestRefusedException;
import io.quorate.core.tx.runtime.CoordinatorStoppedException;
import io.quorate.core.tx.runtime.OverloadedException;
import io.quorate.demo.discovery.Settings;
import io.quorate.demo.wire.Ack;
import io.quorate.demo.wire.Approval;
import io.quorate.demo.wire.Order;
import io.quorate.demo.wire.OrderId;
import io.quorate.demo.wire.OrdersGrpc;
import io.quorate.demo.wire.PageRequest;
import io.quorate.demo.wire.Placed;
import io.quorate.demo.wire.StandingReply;
import io.quorate.demo.wire.StandingRequest;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.SagaResults;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * The gRPC order service. The order id is also the saga id, so placing an order again returns its
 * outcome instead of running it twice.
 */
final class OrderService extends OrdersGrpc.OrdersImplBase {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final SagaCoordinator coordinator;
  private final SagaDefinition<Order> placeOrder;
  private final Supplier<Settings> settings;

  /** Supplies this replica's status report, which the gRPC API calls its "standing". */
  private final Supplier<StandingReply> standing;

  private final String consoleUrl;

  OrderService(
      SagaCoordinator coordinator,
      SagaDefinition<Order> placeOrder,
      Supplier<Settings> settings,
      Supplier<StandingReply> standing,
      String consoleUrl) {
    this.consoleUrl = consoleUrl;
    this.coordinator = coordinator;
    this.placeOrder = placeOrder;
    this.settings = settings;
    this.standing = standing;
  }

  @Override
  public void place(Order order, StreamObserver<Placed> client) {
    respond(
        client,
        () -> {
          Pricing.check(order);
          TxId id = new TxId(order.getId());
          return toResponse(
              coordinator.run(placeOrder, id, order, settings.get().outcomeTimeout()));
        });
  }

  @Override
  public void approve(Approval approval, StreamObserver<Ack> client) {
    respond(
        client,
        () -> {
          coordinator.signal(
              new TxId(approval.getId()), PlaceOrder.APPROVAL, approval.getApproved());
          return Ack.getDefaultInstance();
        });
  }

  @Override
  public void outcome(OrderId request, StreamObserver<Placed> client) {
    respond(client, () -> outcome(new TxId(request.getId())));
  }

  private Placed outcome(TxId id) {
    return coordinator
        .outcome(id)
        .map(OrderService::toResponse)
        .orElseGet(Placed::getDefaultInstance);
  }

  @FunctionalInterface
  private interface Response<A> {
    A compute() throws LogFullException;
  }

  private static <A> void respond(StreamObserver<A> client, Response<A> response) {
    try {
      client.onNext(response.compute());
      client.onCompleted();
    } catch (RequestRefusedException tooLate) {
      client.onError(error(Status.FAILED_PRECONDITION, tooLate));
    } catch (IllegalArgumentException wrong) {
      client.onError(error(Status.INVALID_ARGUMENT, wrong));
    } catch (LogFullException | OverloadedException full) {
      client.onError(error(Status.RESOURCE_EXHAUSTED, full));
    } catch (LogUnavailableException | IndeterminateException | CoordinatorStoppedException e) {
      client.onError(error(Status.UNAVAILABLE, e));
    }
  }

  private static RuntimeException error(Status status, Exception cause) {
    return status.withDescription(cause.getMessage()).asRuntimeException();
  }

  /** Streams an order's status whenever it changes, until it is neither unknown nor pending. */
  @Override
  public void follow(OrderId request, StreamObserver<Placed> client) {
    TxId id = new TxId(request.getId());
    var stream = (ServerCallStreamObserver<Placed>) client;
    Placed last = null;
    try {
      // Keep polling an unknown order: the web page places and follows it concurrently.
      while (!stream.isCancelled() && (last == null || isOpen(last))) {
        Placed now = outcome(id);
        if (!now.equals(last)) {
          client.onNext(now);
          last = now;
        } else {
          Thread.sleep(POLL_INTERVAL);
        }
      }
      client.onCompleted();
    } catch (InterruptedException ending) {
      Thread.currentThread().interrupt();
      client.onError(Status.UNAVAILABLE.asRuntimeException());
    }
  }

  private static boolean isOpen(Placed placed) {
    return placed.getResult() == Placed.Result.UNKNOWN_ORDER
        || placed.getResult() == Placed.Result.PENDING;
  }

  @Override
  public void page(PageRequest request, StreamObserver<HttpBody> client) {
    try (InputStream page =
        requireNonNull(
            OrderService.class.getResourceAsStream("/io/quorate/demo/shop.html"), "page")) {
      String html = new String(page.readAllBytes(), UTF_8).replace("CONSOLE_URL", consoleUrl);
      client.onNext(
          HttpBody.newBuilder()
              .setContentType("text/html; charset=utf-8")
              .setData(ByteString.copyFromUtf8(html))
              .build());
      client.onCompleted();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Placed toResponse(Outcome<SagaResults> outcome) {
    return switch (outcome) {
      case Outcome.Done<SagaResults> done -> placed(Placed.Result.DONE, "");
      case Outcome.Undone<SagaResults> undone -> placed(Placed.Result.UNDONE, undone.why());
      case Outcome.Pending<SagaResults> pending ->
          placed(Placed.Result.PENDING, String.join(", ", pending.waitingFor()));
      // Their reasons quote errors, which are for the console and not for customers.
      case Outcome.Parked<SagaResults> parked ->
          placed(Placed.Result.PARKED, parked.branch() + " waits for an operator");
      case Outcome.Hazard<SagaResults> hazard ->
          placed(Placed.Result.HAZARD, "waits for an operator");
    };
  }

  private static Placed placed(Placed.Result result, String why) {
    return Placed.newBuilder().setResult(result).setWhy(why).build();
  }

  /** Returns this replica's status, such as the numbers of unfinished transactions and retries. */
  @Override
  public void standing(StandingRequest request, StreamObserver<StandingReply> client) {
    respond(client, standing::get);
  }
}
