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
insert into tx_epoch values ('east', '1', 'shop', '300.000000000', '1799143824.181026000', '0', '4102444807.615031052');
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
insert into tx_head values ('east', 'confirming', '1', '0', '4102444806.488366016', '1', '1', '4102444806.411458320', '4102444806.488366016');
insert into tx_head values ('east', 'done', '3', '2', '4102444803.465687387', '1', '1', '4102444802.014854531', '4102444803.465687387');
insert into tx_head values ('east', 'parked', '3', '1', '4102444804.412868763', '1', '1', '4102444803.605116726', '4102444804.412868763');
insert into tx_head values ('east', 'resolved', '4', '2', '4102444805.866653869', '1', '1', '4102444804.558370399', '4102444805.866653869');
insert into tx_head values ('east', 'trying', '0', '0', '4102444806.635922224', '1', '1', '4102444806.635922224', '4102444806.635922224');
insert into tx_head values ('east', 'undone', '1', '2', '4102444803.605116726', '1', '1', '4102444803.465687387', '4102444803.605116726');
CREATE TABLE `tx_identity` (
  `shard` varchar(64) COLLATE ascii_bin NOT NULL,
  `id` varchar(36) COLLATE ascii_bin NOT NULL,
  PRIMARY KEY (`shard`)
) ENGINE=InnoDB DEFAULT CHARSET=ascii COLLATE=ascii_bin ROW_FORMAT=DYNAMIC;
insert into tx_identity values ('east', '7cddc81f-a6cd-4922-b849-8c1393293e7e');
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
insert into tx_log values ('east', 'confirming', '0', '0', '1', null, null, '1', x'037463630b7472616e73616374696f6e0000000101000101000000340101010000000000000bb80000000000010000000573746f636b0000000573746f636b0000000c736c6f772d636f6e6669726d0000000000f486570610493a98', default);
insert into tx_log values ('east', 'confirming', '1', '2', '1', null, null, '1', x'0100010301000000000000000000010000000573746f636b0000001772656365697074206f6620736c6f772d636f6e6669726d0000', default);
insert into tx_log values ('east', 'done', '0', '0', '0', null, null, '1', x'037463630b7472616e73616374696f6e0000000101000101000000120100010000000000000bb80000000000000000000000f48657011d995563', default);
insert into tx_log values ('east', 'done', '1', '1', '1', null, null, '1', x'0100010200010000000573746f636b0000000573746f636b000000046c616d70', default);
insert into tx_log values ('east', 'done', '2', '2', '1', null, null, '1', x'0100010301000000000000001556776974682072656365697074206f66206c616d7000010000000573746f636b0000000f72656365697074206f66206c616d700000', default);
insert into tx_log values ('east', 'done', '3', '5', '0', null, null, '1', x'01000109', default);
insert into tx_log values ('east', 'parked', '0', '0', '1', null, null, '1', x'037463630b7472616e73616374696f6e00000001010001010000002f0101010000000000000bb80000000000010000000573746f636b0000000573746f636b000000076661696c696e670000000000f486570323c1cccc', default);
insert into tx_log values ('east', 'parked', '1', '2', '1', null, null, '1', x'0100010301000000000000000000010000000573746f636b0000001272656365697074206f66206661696c696e670000', default);
insert into tx_log values ('east', 'parked', '2', '1', '0', '4102444803.995346983', null, '1', x'010001040000000573746f636b0000000100000000f48657033b53ca270000001c6a6176612e696f2e494f457863657074696f6e3a206f66666c696e65', default);
insert into tx_log values ('east', 'parked', '3', '3', '1', null, null, '1', x'010001060000000573746f636b02000000020000001c6a6176612e696f2e494f457863657074696f6e3a206f66666c696e65', default);
insert into tx_log values ('east', 'resolved', '0', '0', '1', null, null, '1', x'037463630b7472616e73616374696f6e00000001010001010000002f0101010000000000000bb80000000000010000000573746f636b0000000573746f636b000000076661696c696e670000000000f48657042029bfcd', default);
insert into tx_log values ('east', 'resolved', '1', '2', '1', null, null, '1', x'0100010301000000000000000000010000000573746f636b0000001272656365697074206f66206661696c696e670000', default);
insert into tx_log values ('east', 'resolved', '2', '1', '0', '4102444804.821942155', null, '1', x'010001040000000573746f636b0000000100000000f486570430fdd78b0000001c6a6176612e696f2e494f457863657074696f6e3a206f66666c696e65', default);
insert into tx_log values ('east', 'resolved', '3', '3', '1', null, null, '1', x'010001060000000573746f636b02000000020000001c6a6176612e696f2e494f457863657074696f6e3a206f66666c696e65', default);
insert into tx_log values ('east', 'resolved', '4', '5', '1', null, null, '1', x'010002080000000573746f636b0200000003616e6e000000097469636b657420383800000000f486570525a28e8109', default);
insert into tx_log values ('east', 'trying', '0', '0', '1', null, null, '1', x'037463630b7472616e73616374696f6e0000000101000101000000490101010000000000000bb8000000000002000000046c6566740000000573746f636b000000046465736b0000000572696768740000000573746f636b00000008736c6f772d7472790000000000f4865706258d7e39', default);
insert into tx_log values ('east', 'undone', '0', '0', '1', null, null, '1', x'037463630b7472616e73616374696f6e00000001010001010000002f0101010000000000000bb80000000000010000000573746f636b0000000573746f636b00000007726566757365640000000000f48657031bbcd21b', default);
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
