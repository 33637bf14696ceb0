insert into product (name, cents, stock, version) values ('book', 40, 50, 0);
