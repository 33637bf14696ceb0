package com.example.local;

import java.util.List;

/** Places three orders through the gateway, and prints what becomes of them. */
public final class ShortRun {
  private ShortRun() {}

  public static void main(String[] args) throws Exception {
    try (LocalShop shop = new LocalShop(1, 0)) {
      boolean hasWarned = shop.services.stream().anyMatch(Service::hasWarned);
      System.out.println("started " + (hasWarned ? "with" : "without") + " warnings");

      String trace = Client.newTraceId();
      shop.client.place("order-1", "alice", 2_500, trace);
      shop.client.place("order-1", "alice", 2_500, Client.newTraceId());
      shop.client.place("order-2", "bob", 2_500, Client.newTraceId());
      shop.client.place("order-3", "alice", 60_000, Client.newTraceId());
      for (String id : List.of("order-1", "order-2", "order-3")) {
        System.out.println(id + ": " + shop.client.awaitStatus(id));
      }
      System.out.println(shop.client.get("/accounts").replace("},", "},\n "));
      System.out.println(
          "the trace id of order-1 is in the logs of "
              + shop.services.stream()
                  .filter(each -> each.hasLogged(trace))
                  .map(each -> each.name)
                  .toList());
    }
  }
}
