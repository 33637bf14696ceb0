CREATE TABLE `tx_barrier` (
  `tx` varchar(128) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  `branch` varchar(64) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  `state` smallint NOT NULL,
  `epoch` bigint NOT NULL,
  `started` bigint NOT NULL,
  `try_result` longblob,
  `end_result` longblob,
  `at` timestamp(6) NOT NULL DEFAULT CURRENT_TIMESTAMP(6),
  PRIMARY KEY (`tx`,`branch`),
  KEY `tx_barrier_started` (`started`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb3;
insert into tx_barrier values ('cancelled', 'stock', '3', '42', '1714979289123000', x'68656c64', x'', '2027-01-05 10:01:08.867240');
insert into tx_barrier values ('cancelling', 'stock', '8', '42', '1714979289123000', x'68656c64', null, '2027-01-05 10:01:08.359207');
insert into tx_barrier values ('confirmed', 'stock', '2', '42', '1714979289123000', x'68656c64', x'', '2027-01-05 10:01:08.558816');
insert into tx_barrier values ('confirming', 'stock', '7', '42', '1714979289123000', x'68656c64', null, '2027-01-05 10:01:07.607563');
insert into tx_barrier values ('trying', 'stock', '6', '42', '1714979289123000', null, null, '2027-01-05 10:01:09.268287');
CREATE TABLE `tx_barrier_mark` (
  `id` smallint NOT NULL,
  `mark` bigint NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb3;
insert into tx_barrier_mark values ('1', '-9223372036854775808');
