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
insert into tx_epoch values ('east', '1', 'shop', '300.000000000', '1799143870.257914000', '0', '4102444812.603072872');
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
insert into tx_head values ('east', 'bank.1.1.54dp2bjb1h', '2', '2', '4102444810.147153167', '1', '1', '4102444807.923480661', '4102444810.147153167');
insert into tx_head values ('east', 'bank.1.2.54dp2bjb1h', '1', '0', '4102444810.662085250', '1', '1', '4102444810.474000638', '4102444810.662085250');
CREATE TABLE `tx_identity` (
  `shard` varchar(64) COLLATE ascii_bin NOT NULL,
  `id` varchar(36) COLLATE ascii_bin NOT NULL,
  PRIMARY KEY (`shard`)
) ENGINE=InnoDB DEFAULT CHARSET=ascii COLLATE=ascii_bin ROW_FORMAT=DYNAMIC;
insert into tx_identity values ('east', 'd8cf9cab-579a-4320-9978-d1046bf65fea');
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
insert into tx_log values ('east', 'bank.1.1.54dp2bjb1h', '0', '0', '0', null, null, '1', x'0574776f70630b7472616e73616374696f6e00000001010001010000003c010100000200000007736176696e677300000007736176696e67730000000000000008636865636b696e6700000008636865636b696e67000000000000000000f486570708737773', default);
insert into tx_log values ('east', 'bank.1.1.54dp2bjb1h', '1', '2', '1', null, null, '1', x'01000103010000000000000000000200000007736176696e6773000000313736382f403132372e302e302e31203233323536203737323732363234333337363035393536323720303030303030303100000008636865636b696e6700000001010000', default);
insert into tx_log values ('east', 'bank.1.1.54dp2bjb1h', '2', '5', '0', null, null, '1', x'01000109', default);
insert into tx_log values ('east', 'bank.1.2.54dp2bjb1h', '0', '0', '0', null, null, '1', x'0574776f70630b7472616e73616374696f6e00000001010001010000003c010100000200000007736176696e677300000007736176696e67730000000000000008636865636b696e6700000008636865636b696e67000000000000000000f486570a199ff53b', default);
insert into tx_log values ('east', 'bank.1.2.54dp2bjb1h', '1', '2', '1', null, null, '1', x'01000103010000000000000000000200000007736176696e6773000000313737302f403132372e302e302e31203233323536203737323732363234333337363035393536323720303030303030303100000008636865636b696e6700000001010000', default);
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
