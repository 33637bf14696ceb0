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
insert into tx_epoch values ('east', '1', 'shop', '300.000000000', '1799143870.896044000', '0', '4102444804.611981991');
CREATE TABLE `tx_fence` (
  `shard` varchar(64) COLLATE ascii_bin NOT NULL,
  `number` bigint NOT NULL,
  `owner` varchar(128) COLLATE ascii_bin NOT NULL,
  PRIMARY KEY (`shard`,`number`)
) ENGINE=InnoDB DEFAULT CHARSET=ascii COLLATE=ascii_bin ROW_FORMAT=DYNAMIC;
insert into tx_fence values ('east', '1', '');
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
CREATE TABLE `tx_identity` (
  `shard` varchar(64) COLLATE ascii_bin NOT NULL,
  `id` varchar(36) COLLATE ascii_bin NOT NULL,
  PRIMARY KEY (`shard`)
) ENGINE=InnoDB DEFAULT CHARSET=ascii COLLATE=ascii_bin ROW_FORMAT=DYNAMIC;
insert into tx_identity values ('east', '647c3e50-93d9-4750-99ab-4619d253c11f');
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
