create table if not exists purchase (id text primary key);
-- No unique constraint on purchase, so that a message that is handled twice would be visible.
create table if not exists shipment (id uuid primary key, purchase text not null);
