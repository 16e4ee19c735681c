CREATE TABLE ml_runs (
  label text, job text, due timestamptz, PRIMARY KEY (label, job, due),
  state text NOT NULL, runner text NOT NULL, attempt int NOT NULL, token bigserial,
  at_most_once bool NOT NULL, no_overlap bool NOT NULL, max_attempts int NOT NULL, lease_ms int NOT NULL,
  started timestamptz NOT NULL DEFAULT clock_timestamp(), ended timestamptz, expires timestamptz NOT NULL
);
CREATE UNIQUE INDEX "ml_runs_no_overlap" ON ml_runs (label, job) WHERE state = 'running' AND no_overlap;
CREATE INDEX "ml_runs_open" ON ml_runs (label) WHERE state IN ('running', 'overdue', 'interrupted');
COMMENT ON TABLE ml_runs IS 'ml-jobs schema 1';

CREATE TABLE ml_locks (
  label text, member text, claim bigint, PRIMARY KEY (label, member, claim),
  name text NOT NULL, token bigserial, expires timestamptz NOT NULL
);
COMMENT ON TABLE ml_locks IS 'ml-locks schema 1';

CREATE TABLE ml_maps (
  label text COLLATE "C", id text COLLATE "C", stamp bigint NOT NULL, rank bigint NOT NULL, expires bigint,
  saved bigint NOT NULL, data text NOT NULL, PRIMARY KEY (label, id)
);
CREATE TABLE ml_maps_keys (label text PRIMARY KEY, id text NOT NULL, copies text NOT NULL);
CREATE TABLE ml_maps_writers (
  label text, member text, generation bigint NOT NULL, saved bigint NOT NULL, PRIMARY KEY (label, member)
);
COMMENT ON TABLE ml_maps IS 'ml-maps schema 1';

-- Replace "shop" with the role of your service.
GRANT SELECT, INSERT, UPDATE, DELETE ON ml_runs, ml_locks, ml_maps, ml_maps_keys, ml_maps_writers TO shop;
GRANT USAGE ON SEQUENCE ml_runs_token_seq, ml_locks_token_seq TO shop;
