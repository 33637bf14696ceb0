create table flight (id varchar(20) primary key, free int not null);
create table reservation (
  id varchar(300) primary key,
  flight varchar(20) not null,
  seats int not null,
  status varchar(20) not null
);

insert into flight values ('FRA-LIS', 3), ('FRA-JFK', 200);
