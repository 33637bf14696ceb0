package io.quorate.gateway;

import static java.util.Objects.requireNonNull;

import com.google.api.HttpBody;
import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import com.google.rpc.Code;
import com.google.rpc.RetryInfo;
import com.google.rpc.Status;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.gateway.shop.AddItemsResponse;
import io.quorate.gateway.shop.CreateItemRequest;
import io.quorate.gateway.shop.GetItemRequest;
import io.quorate.gateway.shop.Item;
import io.quorate.gateway.shop.ShopGrpc;
import io.quorate.gateway.shop.WatchItemsRequest;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A test service with unary and streaming methods. Special item names trigger errors or delays. */
final class ShopService extends ShopGrpc.ShopImplBase {
  /** The number of messages that {@code WatchItems} has sent. */
  final AtomicInteger watched = new AtomicInteger();

  final CountDownLatch cancelled = new CountDownLatch(1);

  /** Opens when a request for {@code items/held} arrives. */
  final CountDownLatch isHeld = new CountDownLatch(1);

  private volatile @Nullable StreamObserver<Item> held;

  /** Responds to the pending request for {@code items/held}. */
  void release() {
    StreamObserver<Item> response = requireNonNull(held, "held");
    response.onNext(Item.getDefaultInstance());
    response.onCompleted();
  }

  @Override
  public void getItem(GetItemRequest request, StreamObserver<Item> response) {
    if (request.getName().equals("items/none")) {
      response.onError(
          StatusProto.toStatusRuntimeException(
              Status.newBuilder()
                  .setCode(Code.UNAVAILABLE_VALUE)
                  .setMessage("sold out, 100 %")
                  .addDetails(
                      Any.pack(
                          RetryInfo.newBuilder()
                              .setRetryDelay(Duration.newBuilder().setSeconds(7))
                              .build()))
                  .build()));
      return;
    }
    if (request.getName().equals("items/held")) {
      held = response;
      isHeld.countDown();
      return;
    }
    if (request.getName().equals("items/large")) {
      response.onNext(Item.newBuilder().setNote("x".repeat(5_000_000)).build());
      response.onCompleted();
      return;
    }
    if (request.getName().equals("items/slow")) {
      return; // Never responds, so that the caller's deadline expires.
    }
    response.onNext(
        Item.newBuilder().setName(request.getName()).setLeft(request.getTerse() ? 0 : 3).build());
    response.onCompleted();
  }

  /**
   * Echoes the request metadata. Text headers are also returned with the prefix {@code seen-}, so
   * that tests can observe those that the gateway strips from responses.
   */
  static final ServerInterceptor ECHO =
      new ServerInterceptor() {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
          return next.startCall(
              new SimpleForwardingServerCall<>(call) {
                @Override
                public void sendHeaders(Metadata response) {
                  response.merge(headers);
                  for (String name : headers.keys()) {
                    if (!name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
                      response.put(key("seen-" + name), String.valueOf(headers.get(key(name))));
                    }
                  }
                  super.sendHeaders(response);
                }
              },
              headers);
        }
      };

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  @Override
  public void createItem(CreateItemRequest request, StreamObserver<Item> response) {
    response.onNext(request.getItem().toBuilder().setNote(request.getRequestId()).build());
    response.onCompleted();
  }

  @Override
  public void watchItems(WatchItemsRequest request, StreamObserver<Item> response) {
    var stream = (ServerCallStreamObserver<Item>) response;
    Item item =
        Item.newBuilder().setName("items/tea").setNote("x".repeat(request.getBytes())).build();
    stream.setOnCancelHandler(cancelled::countDown);
    AtomicInteger sent = new AtomicInteger();
    stream.setOnReadyHandler(() -> {
      while (stream.isReady() && sent.get() <= request.getCount()) {
        if (request.getFailAfter() > 0 && sent.get() == request.getFailAfter() - 1) {
          sent.set(Integer.MAX_VALUE);
          stream.onError(io.grpc.Status.ABORTED.withDescription("broken").asException());
        } else if (sent.getAndIncrement() == request.getCount()) {
          stream.onCompleted();
        } else {
          watched.incrementAndGet();
          stream.onNext(item);
        }
      }
    });
  }

  @Override
  public StreamObserver<Item> addItems(StreamObserver<AddItemsResponse> response) {
    return new StreamObserver<>() {
      private int added;

      @Override
      public void onNext(Item item) {
        added += item.getLeft();
      }

      @Override
      public void onError(Throwable error) {}

      @Override
      public void onCompleted() {
        response.onNext(AddItemsResponse.newBuilder().setAdded(added).build());
        response.onCompleted();
      }
    };
  }

  @Override
  public StreamObserver<Item> echo(StreamObserver<Item> response) {
    return response;
  }

  @Override
  public void getPicture(GetItemRequest request, StreamObserver<HttpBody> response) {
    response.onNext(
        HttpBody.newBuilder()
            .setContentType("image/png")
            .setData(ByteString.copyFromUtf8("picture"))
            .build());
    response.onCompleted();
  }
}
