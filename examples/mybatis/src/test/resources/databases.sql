create database shop;
create table shop.orders (
  id varchar(64) primary key,
  seats int not null,
  paid int not null default 0,
  constraint has_seats check (seats > 0),
  constraint no_negative_payment check (paid >= 0)
);

-- The order's ID is not unique here, so that the test would see a repeated step.
create database north;
create table north.booking (
  id bigint auto_increment primary key,
  order_id varchar(64) not null,
  seats int not null,
  issued boolean not null,
  key (order_id)
);

create database south;
create table south.booking like north.booking;
