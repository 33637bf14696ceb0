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
insert into tx_barrier values ('expired', 'hold', '1', '3', '1614834370808795', x'', null, '2027-01-05 10:00:55.969118');
insert into tx_barrier values ('expired', 'reserve', '1', '7', '1618722367832297', x'', null, '2027-01-05 10:00:58.309380');
insert into tx_barrier values ('paying', 'hold', '1', '2', '1614834370464659', x'', null, '2027-01-05 10:00:55.567119');
insert into tx_barrier values ('paying', 'reserve', '1', '7', '1618722367781961', x'', null, '2027-01-05 10:00:58.443126');
insert into tx_barrier values ('refunded', 'hold', '3', '7', '1618722368039202', x'', x'', '2027-01-05 10:00:56.790102');
insert into tx_barrier values ('refunding', 'hold', '1', '4', '1614834371201224', x'', null, '2027-01-05 10:00:56.309042');
insert into tx_barrier values ('reserved', 'hold', '1', '1', '1614834368418284', x'', null, '2027-01-05 10:00:54.670627');
insert into tx_barrier values ('reserved', 'reserve', '1', '7', '1618722367587221', x'', null, '2027-01-05 10:00:58.292118');
CREATE TABLE `tx_barrier_mark` (
  `id` smallint NOT NULL,
  `mark` bigint NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb3;
insert into tx_barrier_mark values ('1', '-9223372036854775808');
