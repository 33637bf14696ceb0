package io.quorate.spring;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Version;

/** A row with optimistic locking. */
@Entity
class Product {
  static final String TABLE =
      "create table product (id text primary key, reserved int, version int)";

  @Id String id = "";
  int reserved;
  @Version int version;
}
