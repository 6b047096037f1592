--
-- PostgreSQL database dump
--

\restrict sample

-- Dumped from database version 17.10
-- Dumped by pg_dump version 17.10

SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET transaction_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;

--
-- Name: cdk8s_import; Type: SCHEMA; Schema: -; Owner: admin
--

CREATE SCHEMA cdk8s_import;


ALTER SCHEMA cdk8s_import OWNER TO admin;

--
-- Name: reject(); Type: FUNCTION; Schema: cdk8s_import; Owner: admin
--

CREATE FUNCTION cdk8s_import.reject() RETURNS trigger
    LANGUAGE plpgsql
    AS $$ begin
      if pg_catalog.current_setting('application_name') = 'cdk8s_import' then return null; end if;
      raise read_only_sql_transaction using message = 'this database is read-only, because it is imported into ' || tg_argv[0];
    end $$;


ALTER FUNCTION cdk8s_import.reject() OWNER TO admin;

SET default_tablespace = '';

SET default_table_access_method = heap;

--
-- Name: claim; Type: TABLE; Schema: cdk8s_import; Owner: admin
--

CREATE TABLE cdk8s_import.claim (
    attempt text NOT NULL,
    name text,
    cluster text,
    stopped_at timestamp with time zone,
    fence numeric,
    sealed boolean DEFAULT false,
    was_read_only boolean
);


ALTER TABLE cdk8s_import.claim OWNER TO admin;

--
-- Name: items; Type: TABLE; Schema: public; Owner: app
--

CREATE TABLE public.items (
    id integer NOT NULL,
    name text
);


ALTER TABLE public.items OWNER TO app;

--
-- Name: items_id_seq; Type: SEQUENCE; Schema: public; Owner: app
--

CREATE SEQUENCE public.items_id_seq
    AS integer
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;


ALTER SEQUENCE public.items_id_seq OWNER TO app;

--
-- Name: items_id_seq; Type: SEQUENCE OWNED BY; Schema: public; Owner: app
--

ALTER SEQUENCE public.items_id_seq OWNED BY public.items.id;


--
-- Name: items id; Type: DEFAULT; Schema: public; Owner: app
--

ALTER TABLE ONLY public.items ALTER COLUMN id SET DEFAULT nextval('public.items_id_seq'::regclass);


--
-- Data for Name: claim; Type: TABLE DATA; Schema: cdk8s_import; Owner: admin
--

INSERT INTO cdk8s_import.claim VALUES ('cdk8s_import_185fc0ec_a3aea482', 'ns/new/shop0', '7728430141886251162', NULL, NULL, false, NULL);


--
-- Data for Name: items; Type: TABLE DATA; Schema: public; Owner: app
--

INSERT INTO public.items VALUES (1, NULL);


--
-- Name: items_id_seq; Type: SEQUENCE SET; Schema: public; Owner: app
--

SELECT pg_catalog.setval('public.items_id_seq', 1, true);


--
-- Name: claim claim_pkey; Type: CONSTRAINT; Schema: cdk8s_import; Owner: admin
--

ALTER TABLE ONLY cdk8s_import.claim
    ADD CONSTRAINT claim_pkey PRIMARY KEY (attempt);


--
-- Name: items items_pkey; Type: CONSTRAINT; Schema: public; Owner: app
--

ALTER TABLE ONLY public.items
    ADD CONSTRAINT items_pkey PRIMARY KEY (id);


--
-- PostgreSQL database dump complete
--

\unrestrict sample
