CREATE TABLE stock (units integer NOT NULL);
INSERT INTO stock VALUES (10);
CREATE TABLE orders (
  id serial PRIMARY KEY,
  item text NOT NULL UNIQUE,
  count integer NOT NULL,
  tags text[] NOT NULL,
  due timestamptz NOT NULL DEFAULT '2030-01-02T03:04:05Z'
);
