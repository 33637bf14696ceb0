package com.example.trips;

import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import java.nio.file.Path;

/** The quickstart in a package, because a named module cannot use the default package. */
public class BookTrip {
  static Step.Work<String> print(String what) {
    return (call, city) -> System.out.println(what + " " + city);
  }

  static void rentCar(String city) {
    throw new Refusal("no car in " + city);
  }

  public static void main(String[] args) throws Exception {
    System.out.println(BookTrip.class.getModule() + " uses " + SagaCoordinator.class.getModule());
    var steps = Step.on(String.class);
    var bookTrip =
        SagaDefinition.named("book-trip", 1, String.class)
            .then(steps.compensatable("flight", print("book flight to"), print("cancel flight to")))
            .then(steps.compensatable("hotel", print("book hotel in"), print("cancel hotel in")))
            .then(steps.pivot("car", (call, city) -> rentCar(city)))
            .build();
    try (var log = FileTransactionLog.open(Path.of("trips"));
        var sagas = SagaCoordinator.open(log, bookTrip)) {
      System.out.println(sagas.run(bookTrip, new TxId("trip/1"), "Lisbon"));
    }
  }
}
