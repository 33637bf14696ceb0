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
insert into tx_barrier values ('cancelled', 'stock', '3', '42', '1714979289123000', x'726573756c74206f662063616e63656c6c656420545259', x'726573756c74206f662063616e63656c6c65642043414e43454c', '2027-01-05 10:02:08.971186');
insert into tx_barrier values ('confirmed', 'stock', '2', '42', '1714979289123000', x'726573756c74206f6620636f6e6669726d656420545259', x'726573756c74206f6620636f6e6669726d656420434f4e4649524d', '2027-01-05 10:02:07.596099');
insert into tx_barrier values ('empty', 'stock', '4', '42', '1714979289123000', null, null, '2027-01-05 10:02:09.967175');
insert into tx_barrier values ('held', 'stock', '1', '42', '1714979289123000', x'726573756c74206f662068656c6420545259', null, '2027-01-05 10:02:06.023538');
insert into tx_barrier values ('refused', 'stock', '5', '42', '1714979289123000', x'736f6c64206f7574', null, '2027-01-05 10:02:10.343095');
CREATE TABLE `tx_barrier_mark` (
  `id` smallint NOT NULL,
  `mark` bigint NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb3;
insert into tx_barrier_mark values ('1', '1672628645000000');
