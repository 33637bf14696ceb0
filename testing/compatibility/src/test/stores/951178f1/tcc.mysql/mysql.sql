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
insert into tx_epoch values ('east', '1', 'shop', '300.000000000', '1799143951.406579000', '0', '4102444812.160199566');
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
  `unowned_due` decimal(28,9) GENERATED ALWAYS AS (if(((`status` = 0) and (`held` <= 0)),`due`,NULL)) VIRTUAL /*!80023 INVISIBLE */,
  PRIMARY KEY (`shard`,`tx`),
  KEY `head_due` (`shard`,`status`,`due`,`tx`),
  KEY `head_status` (`shard`,`status`,`tx`),
  KEY `head_ended` (`shard`,`status`,`changed`),
  KEY `head_started` (`shard`,`started`,`tx`),
  KEY `head_unowned` (`shard`,`unowned_due`,`tx`)
) ENGINE=InnoDB DEFAULT CHARSET=ascii COLLATE=ascii_bin ROW_FORMAT=DYNAMIC;
insert into tx_head values ('east', 'confirming', '1', '0', '4102444810.198750394', '1', '1', '4102444810.039214475', '4102444810.198750394');
insert into tx_head values ('east', 'done', '3', '2', '4102444806.354006933', '1', '1', '4102444803.583733238', '4102444806.354006933');
insert into tx_head values ('east', 'parked', '3', '1', '4102444807.914955396', '1', '1', '4102444806.887565172', '4102444807.914955396');
insert into tx_head values ('east', 'resolved', '4', '2', '4102444809.395075081', '1', '1', '4102444808.117231875', '4102444809.395075081');
insert into tx_head values ('east', 'trying', '0', '0', '4102444810.447409874', '1', '1', '4102444810.447409874', '4102444810.447409874');
insert into tx_head values ('east', 'undone', '1', '2', '4102444806.771751467', '1', '1', '4102444806.575357787', '4102444806.771751467');
CREATE TABLE `tx_identity` (
  `shard` varchar(64) COLLATE ascii_bin NOT NULL,
  `id` varchar(36) COLLATE ascii_bin NOT NULL,
  PRIMARY KEY (`shard`)
) ENGINE=InnoDB DEFAULT CHARSET=ascii COLLATE=ascii_bin ROW_FORMAT=DYNAMIC;
insert into tx_identity values ('east', 'c5d93eb0-e6f7-433d-a188-fdb4430d2c69');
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
insert into tx_log values ('east', 'confirming', '0', '0', '1', null, null, '1', x'037463630b7472616e73616374696f6e0000000101000101000000340101010000000000000bb80000000000010000000573746f636b0000000573746f636b0000000c736c6f772d636f6e6669726d0000000000f486570938e0035a', default);
insert into tx_log values ('east', 'confirming', '1', '2', '1', null, null, '1', x'0100010301000000000000000000010000000573746f636b0000001772656365697074206f6620736c6f772d636f6e6669726d0000', default);
insert into tx_log values ('east', 'done', '0', '0', '0', null, null, '1', x'037463630b7472616e73616374696f6e0000000101000101000000120100010000000000000bb80000000000000000000000f486570309963ee7', default);
insert into tx_log values ('east', 'done', '1', '1', '1', null, null, '1', x'0100010200010000000573746f636b0000000573746f636b000000046c616d70', default);
insert into tx_log values ('east', 'done', '2', '2', '1', null, null, '1', x'0100010301000000000000001556776974682072656365697074206f66206c616d7000010000000573746f636b0000000f72656365697074206f66206c616d700000', default);
insert into tx_log values ('east', 'done', '3', '5', '0', null, null, '1', x'01000109', default);
insert into tx_log values ('east', 'parked', '0', '0', '1', null, null, '1', x'037463630b7472616e73616374696f6e00000001010001010000002f0101010000000000000bb80000000000010000000573746f636b0000000573746f636b000000076661696c696e670000000000f48657062eb97969', default);
insert into tx_log values ('east', 'parked', '1', '2', '1', null, null, '1', x'0100010301000000000000000000010000000573746f636b0000001272656365697074206f66206661696c696e670000', default);
insert into tx_log values ('east', 'parked', '2', '1', '0', '4102444807.527784518', null, '1', x'010001040000000573746f636b0000000100000000f48657071f755a460000001c6a6176612e696f2e494f457863657074696f6e3a206f66666c696e65', default);
insert into tx_log values ('east', 'parked', '3', '3', '1', null, null, '1', x'010001060000000573746f636b02000000020000001c6a6176612e696f2e494f457863657074696f6e3a206f66666c696e65', default);
insert into tx_log values ('east', 'resolved', '0', '0', '1', null, null, '1', x'037463630b7472616e73616374696f6e00000001010001010000002f0101010000000000000bb80000000000010000000573746f636b0000000573746f636b000000076661696c696e670000000000f486570806f430fe', default);
insert into tx_log values ('east', 'resolved', '1', '2', '1', null, null, '1', x'0100010301000000000000000000010000000573746f636b0000001272656365697074206f66206661696c696e670000', default);
insert into tx_log values ('east', 'resolved', '2', '1', '0', '4102444808.380175378', null, '1', x'010001040000000573746f636b0000000100000000f486570816a904120000001c6a6176612e696f2e494f457863657074696f6e3a206f66666c696e65', default);
insert into tx_log values ('east', 'resolved', '3', '3', '1', null, null, '1', x'010001060000000573746f636b02000000020000001c6a6176612e696f2e494f457863657074696f6e3a206f66666c696e65', default);
insert into tx_log values ('east', 'resolved', '4', '5', '1', null, null, '1', x'010002080000000573746f636b0200000003616e6e000000097469636b657420383800000000f4865709130c83dd09', default);
insert into tx_log values ('east', 'trying', '0', '0', '1', null, null, '1', x'037463630b7472616e73616374696f6e0000000101000101000000490101010000000000000bb8000000000002000000046c6566740000000573746f636b000000046465736b0000000572696768740000000573746f636b00000008736c6f772d7472790000000000f486570a1aa17c9a', default);
insert into tx_log values ('east', 'undone', '0', '0', '1', null, null, '1', x'037463630b7472616e73616374696f6e00000001010001010000002f0101010000000000000bb80000000000010000000573746f636b0000000573746f636b00000007726566757365640000000000f486570619d9dec3', default);
insert into tx_log values ('east', 'undone', '1', '5', '0', null, null, '1', x'01000203000000001773746f636b20726566757365643a20736f6c64206f7574000000000000000009', default);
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
