create table if not exists seller (
  id varchar(64) primary key, cents bigint not null);
create table if not exists payout (
  id varchar(64) primary key, status varchar(16) not null, transfer varchar(64));
