package com.example.orders;

import io.quorate.core.tx.runtime.ReusedIdException;
import io.quorate.saga.SagaDefinition;
import io.quorate.spring.Sagas;
import jakarta.validation.Valid;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** The HTTP API. Every replica responds for every order. */
@RestController
class OrderController {
  record Status(String id, String status) {}

  private final OrderRepository orders;
  private final Sagas sagas;
  private final SagaDefinition<Order> placeOrder;

  OrderController(OrderRepository orders, Sagas sagas, SagaDefinition<Order> placeOrder) {
    this.orders = orders;
    this.sagas = sagas;
    this.placeOrder = placeOrder;
  }

  /** The order and its saga are committed together, or not at all. */
  @PostMapping("/orders")
  @ResponseStatus(HttpStatus.ACCEPTED)
  @Transactional
  void place(@Valid @RequestBody Order order) {
    orders.add(order.id(), order.customer(), order.cents());
    sagas.start(placeOrder, order.id(), order);
  }

  @GetMapping("/orders/{id}")
  ResponseEntity<Status> status(@PathVariable String id) {
    return ResponseEntity.of(orders.findById(id).map(order -> new Status(id, order.status)));
  }

  @ExceptionHandler
  @ResponseStatus(HttpStatus.CONFLICT)
  String reused(ReusedIdException different) {
    return "another order has this id";
  }
}
