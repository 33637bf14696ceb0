create table customer (id varchar(40) primary key, blocked boolean not null);
create table orders (
  id varchar(200) primary key,
  customer varchar(40) not null,
  flight varchar(20) not null,
  seats int not null,
  status varchar(20) not null
);

insert into customer values ('ada', false), ('bob', true);
