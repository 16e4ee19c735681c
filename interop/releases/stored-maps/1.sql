SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;
SET default_tablespace = '';
SET default_table_access_method = heap;
CREATE TABLE public.ml_maps (
    label text NOT NULL COLLATE pg_catalog."C",
    id text NOT NULL COLLATE pg_catalog."C",
    stamp bigint NOT NULL,
    rank bigint NOT NULL,
    expires bigint,
    saved bigint NOT NULL,
    data text NOT NULL
);
COMMENT ON TABLE public.ml_maps IS 'ml-maps schema 1';
CREATE TABLE public.ml_maps_keys (
    label text NOT NULL,
    id text NOT NULL,
    copies text NOT NULL
);
CREATE TABLE public.ml_maps_writers (
    label text NOT NULL,
    member text NOT NULL,
    generation bigint NOT NULL,
    saved bigint NOT NULL
);
INSERT INTO public.ml_maps VALUES ('shop', 'KhGqImY0jzhVubMQ6Xx9iE1y', 1798288897225, 0, NULL, 1798288897235, 'vML5pw9huhwoa3+2AGamvQAAAAAAAAAAAAAAAy97mGB7HJkY0LM4/tZFpoGooCgqC1vSJUIYtJlz1sUQX9pnVgyBW+h6JvC2gjYXTzVma5iuYo3pQtU=');
INSERT INTO public.ml_maps VALUES ('shop', 'ZuC9yYGSbgyKl3ICkgV4uuy4', 1798288897225, 4000, 1798288899230, 1798288897235, 'vML5pw9huhwoa3+2AGamvQAAAAAAAAAAAAAABBrXMmmYz2tzy1du2hdtkx51QJFUSmiXwtwL+yQHUN6BVUQKnSmoZZLOWkFq0FRoEnkicSOmrLyJBP0A');
INSERT INTO public.ml_maps VALUES ('shop', 'mKUlbLZ6PJVM14u4oYAE6K-M', 1798288897225, 0, NULL, 1798288897235, 'vML5pw9huhwoa3+2AGamvQAAAAAAAAAAAAAAAYn34AiU20rnhBGk195KKkqtWsiu1tSb8dW4vg2rJILjAm3hEDU4TZ91AX7/cKvpM1BJnkJC2ocLqUwO6Hoi5Umv/g0=');
INSERT INTO public.ml_maps VALUES ('shop', 'sw1ArJlqSVwVGnNdm31TL3xb', 1798288897225, 6307200000000, 4951888897230, 1798288897235, 'vML5pw9huhwoa3+2AGamvQAAAAAAAAAAAAAAAmLB/+apR2DmQ9QWr4AMZgIMWraCVRKAnHJ9Aw8GVNei7vb8lLLgczNw2UyKoiAHD5CQak9dsQJBMUnQAADbJFTUBhCQkBXF');
INSERT INTO public.ml_maps VALUES ('shop', 'oOKiit8Uo7st-YVbJI6yiAzq', 1798288897240, 9007199254740991, 1798378897242, 1798288897245, 'vML5pw9huhwoa3+2AGamvQAAAAAAAAAAAAAABjrSlwxLI+UWlqva/qBNswtr7SWLbULDSIOIseTsgj+dMXwrVw/XUA092C97u5010AAeQBju8KQ=');
INSERT INTO public.ml_maps_keys VALUES ('shop', 'OxsniHW_P1xt6gRTkvPf9PSL', '5mBp4Awi/4HGCIp9RH8wFwAAAAAAAAAAAAAAAb1ZR0so17InBbCWWDUSD8zNbAg4F0c/IHCLNjgymY9AxBP9WeI4V/O2lG+0pFtZkNZ6sjlFSukzNLuvA3CvMc5j0OEsiRB7yy/VgraeNcvY');
INSERT INTO public.ml_maps_writers VALUES ('shop', 'a-c469cf93', 2, 1798288897245);
ALTER TABLE ONLY public.ml_maps_keys
    ADD CONSTRAINT ml_maps_keys_pkey PRIMARY KEY (label);
ALTER TABLE ONLY public.ml_maps
    ADD CONSTRAINT ml_maps_pkey PRIMARY KEY (label, id);
ALTER TABLE ONLY public.ml_maps_writers
    ADD CONSTRAINT ml_maps_writers_pkey PRIMARY KEY (label, member);
