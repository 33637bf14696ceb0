CREATE TABLE `tx_epoch` (
  `shard` varchar(64) COLLATE ascii_bin NOT NULL,
  `number` bigint NOT NULL,
  `owner` varchar(128) COLLATE ascii_bin NOT NULL,
  `lease` decimal(28,9) NOT NULL,
  `expires` decimal(28,9) NOT NULL,
  `renewals` bigint NOT NULL,
  `clock` decimal(28,9) NOT NULL,
  PRIMARY KEY (`shard`)
) ENGINE=InnoDB DEFAULT CHARSET=ascii COLLATE=ascii_bin ROW_FORMAT=DYNAMIC;
insert into tx_epoch values ('east', '2', 'shop', '315360000.000000000', '2114503789.933237000', '0', '4102444802.120097647');
CREATE TABLE `tx_fence` (
  `shard` varchar(64) COLLATE ascii_bin NOT NULL,
  `number` bigint NOT NULL,
  `owner` varchar(128) COLLATE ascii_bin NOT NULL,
  PRIMARY KEY (`shard`,`number`)
) ENGINE=InnoDB DEFAULT CHARSET=ascii COLLATE=ascii_bin ROW_FORMAT=DYNAMIC;
insert into tx_fence values ('east', '2', '');
CREATE TABLE `tx_format` (
  `id` smallint NOT NULL,
  `version` int NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=ascii COLLATE=ascii_bin ROW_FORMAT=DYNAMIC;
insert into tx_format values ('1', '1');
CREATE TABLE `tx_head` (
  `shard` varchar(64) COLLATE ascii_bin NOT NULL,
  `tx` varchar(128) COLLATE ascii_bin NOT NULL,
  `seq` int NOT NULL,
  `status` smallint NOT NULL,
  `due` decimal(28,9) NOT NULL,
  `held` bigint NOT NULL,
  `epoch` bigint NOT NULL,
  `started` decimal(28,9) NOT NULL,
  `changed` decimal(28,9) NOT NULL,
  PRIMARY KEY (`shard`,`tx`),
  KEY `head_due` (`shard`,`status`,`due`,`tx`),
  KEY `head_status` (`shard`,`status`,`tx`),
  KEY `head_ended` (`shard`,`status`,`changed`),
  KEY `head_started` (`shard`,`started`,`tx`)
) ENGINE=InnoDB DEFAULT CHARSET=ascii COLLATE=ascii_bin ROW_FORMAT=DYNAMIC;
insert into tx_head values ('east', 'compacted/ended', '3', '2', '4102444800.000000000', '1', '1', '4102444800.000000000', '4102444800.000000000');
insert into tx_head values ('east', 'compacted/parked', '1', '1', '4102444800.000000000', '1', '1', '4102444800.000000000', '4102444800.000000000');
insert into tx_head values ('east', 'compacted/running', '0', '0', '4102444800.000000000', '1', '1', '4102444800.000000000', '4102444800.000000000');
insert into tx_head values ('east', 'compacted/waiting', '2', '0', '4749873011.987654321', '0', '1', '4102444800.000000000', '4102444800.000000000');
insert into tx_head values ('east', 'recent/ended', '3', '2', '4102444800.424078697', '2', '2', '4102444800.255156731', '4102444800.424078697');
insert into tx_head values ('east', 'recent/parked', '1', '1', '4102444800.537831446', '2', '2', '4102444800.495303293', '4102444800.537831446');
insert into tx_head values ('east', 'recent/running', '0', '0', '4102444800.579214060', '2', '2', '4102444800.579214060', '4102444800.579214060');
insert into tx_head values ('east', 'recent/waiting', '2', '0', '4749873011.987654321', '0', '2', '4102444800.622775495', '4102444800.676832432');
CREATE TABLE `tx_identity` (
  `shard` varchar(64) COLLATE ascii_bin NOT NULL,
  `id` varchar(36) COLLATE ascii_bin NOT NULL,
  PRIMARY KEY (`shard`)
) ENGINE=InnoDB DEFAULT CHARSET=ascii COLLATE=ascii_bin ROW_FORMAT=DYNAMIC;
insert into tx_identity values ('east', '0c81a74d-c54e-4b66-9f3a-f9db02b1cb58');
CREATE TABLE `tx_inbox` (
  `shard` varchar(64) COLLATE ascii_bin NOT NULL,
  `sender` bigint NOT NULL,
  `id` bigint NOT NULL,
  `tx` varchar(128) COLLATE ascii_bin NOT NULL,
  `request` longblob NOT NULL,
  `response` longblob,
  PRIMARY KEY (`shard`,`sender`,`id`),
  CONSTRAINT `tx_inbox_ibfk_1` FOREIGN KEY (`shard`, `sender`) REFERENCES `tx_member` (`shard`, `number`) ON DELETE CASCADE
) ENGINE=InnoDB DEFAULT CHARSET=ascii COLLATE=ascii_bin ROW_FORMAT=DYNAMIC;
CREATE TABLE `tx_lock` (
  `shard` varchar(64) COLLATE ascii_bin NOT NULL,
  `name` varbinary(768) NOT NULL,
  `tx` varchar(128) COLLATE ascii_bin NOT NULL,
  PRIMARY KEY (`shard`,`name`),
  KEY `lock_tx` (`shard`,`tx`)
) ENGINE=InnoDB DEFAULT CHARSET=ascii COLLATE=ascii_bin ROW_FORMAT=DYNAMIC;
insert into tx_lock values ('east', x'636f6d7061637465642d68656c64', 'compacted/waiting');
insert into tx_lock values ('east', x'636f6d7061637465645c75303030415c7530303543e99481', 'compacted/waiting');
insert into tx_lock values ('east', x'726563656e742d68656c64', 'recent/waiting');
insert into tx_lock values ('east', x'726563656e745c75303030415c7530303543e99481', 'recent/waiting');
CREATE TABLE `tx_log` (
  `shard` varchar(64) COLLATE ascii_bin NOT NULL,
  `tx` varchar(128) COLLATE ascii_bin NOT NULL,
  `seq` int NOT NULL,
  `kind` smallint NOT NULL,
  `forced` tinyint(1) NOT NULL,
  `due` decimal(28,9) DEFAULT NULL,
  `locks` longtext CHARACTER SET utf8mb4 COLLATE utf8mb4_bin,
  `epoch` bigint NOT NULL,
  `body` longblob NOT NULL,
  `definition` varbinary(512) GENERATED ALWAYS AS ((case when (`seq` = 0) then substr(`body`,1,((ascii(`body`) + ascii(substr(`body`,(ascii(`body`) + 2),1))) + 2)) end)) STORED,
  PRIMARY KEY (`shard`,`tx`,`seq`),
  KEY `log_definition` (`definition`,`shard`,`tx`)
) ENGINE=InnoDB DEFAULT CHARSET=ascii COLLATE=ascii_bin ROW_FORMAT=DYNAMIC;
insert into tx_log values ('east', 'compacted/ended', '0', '0', '1', null, 'compacted-released', '1', x'626f64792d30', default);
insert into tx_log values ('east', 'compacted/ended', '1', '3', '1', null, null, '1', x'626f64792d31', default);
insert into tx_log values ('east', 'compacted/ended', '2', '4', '1', '1580702706.123456789', null, '1', x'626f64792d32', default);
insert into tx_log values ('east', 'compacted/ended', '3', '5', '1', null, null, '1', x'626f64792d33', default);
insert into tx_log values ('east', 'compacted/parked', '0', '0', '1', null, null, '1', x'626f64792d30', default);
insert into tx_log values ('east', 'compacted/parked', '1', '3', '1', null, null, '1', x'626f64792d31', default);
insert into tx_log values ('east', 'compacted/running', '0', '0', '1', null, null, '1', x'626f64792d30', default);
insert into tx_log values ('east', 'compacted/waiting', '0', '0', '1', null, 'compacted-held
compacted\\u000A\\u005C锁', '1', x'626f64792d30', default);
insert into tx_log values ('east', 'compacted/waiting', '1', '1', '0', '1580702706.123456789', null, '1', x'626f64792d31', default);
insert into tx_log values ('east', 'compacted/waiting', '2', '2', '1', '4749873011.987654321', null, '1', x'626f64792d32', default);
insert into tx_log values ('east', 'recent/ended', '0', '0', '1', null, 'recent-released', '2', x'626f64792d30', default);
insert into tx_log values ('east', 'recent/ended', '1', '3', '1', null, null, '2', x'626f64792d31', default);
insert into tx_log values ('east', 'recent/ended', '2', '4', '1', '1580702706.123456789', null, '2', x'626f64792d32', default);
insert into tx_log values ('east', 'recent/ended', '3', '5', '1', null, null, '2', x'626f64792d33', default);
insert into tx_log values ('east', 'recent/parked', '0', '0', '1', null, null, '2', x'626f64792d30', default);
insert into tx_log values ('east', 'recent/parked', '1', '3', '1', null, null, '2', x'626f64792d31', default);
insert into tx_log values ('east', 'recent/running', '0', '0', '1', null, null, '2', x'626f64792d30', default);
insert into tx_log values ('east', 'recent/waiting', '0', '0', '1', null, 'recent-held
recent\\u000A\\u005C锁', '2', x'626f64792d30', default);
insert into tx_log values ('east', 'recent/waiting', '1', '1', '0', '1580702706.123456789', null, '2', x'626f64792d31', default);
insert into tx_log values ('east', 'recent/waiting', '2', '2', '1', '4749873011.987654321', null, '2', x'626f64792d32', default);
CREATE TABLE `tx_member` (
  `shard` varchar(64) COLLATE ascii_bin NOT NULL,
  `number` bigint NOT NULL,
  `owner` varchar(128) COLLATE ascii_bin NOT NULL,
  `lease` decimal(28,9) NOT NULL,
  `renewals` bigint NOT NULL,
  PRIMARY KEY (`shard`,`number`)
) ENGINE=InnoDB DEFAULT CHARSET=ascii COLLATE=ascii_bin ROW_FORMAT=DYNAMIC;
CREATE TABLE `tx_signal` (
  `shard` varchar(64) COLLATE ascii_bin NOT NULL,
  `tx` varchar(128) COLLATE ascii_bin NOT NULL,
  `slot` varbinary(512) NOT NULL,
  `body` longblob NOT NULL,
  `pending` tinyint(1) NOT NULL,
  `due` decimal(28,9) NOT NULL,
  PRIMARY KEY (`shard`,`tx`,`slot`),
  KEY `signal_due` (`pending`,`shard`,`due`)
) ENGINE=InnoDB DEFAULT CHARSET=ascii COLLATE=ascii_bin ROW_FORMAT=DYNAMIC;
CREATE TABLE `tx_tag` (
  `shard` varchar(64) COLLATE ascii_bin NOT NULL,
  `tx` varchar(128) COLLATE ascii_bin NOT NULL,
  `tag_name` varbinary(256) NOT NULL,
  `tag_value` varbinary(1024) NOT NULL,
  PRIMARY KEY (`shard`,`tx`,`tag_name`),
  KEY `tag_value` (`tag_name`,`tag_value`,`shard`,`tx`)
) ENGINE=InnoDB DEFAULT CHARSET=ascii COLLATE=ascii_bin ROW_FORMAT=DYNAMIC;
