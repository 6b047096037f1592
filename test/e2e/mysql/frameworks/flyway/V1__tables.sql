create table orders (id bigint not null);
alter table orders add constraint primary key (id);
create table audit (order_id bigint);
create trigger audited after insert on orders for each row insert into audit values (new.id);
