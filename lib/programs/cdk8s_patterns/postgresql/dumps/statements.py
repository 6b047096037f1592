"""The statements of a dump or a script that the owner can't run in one transaction, and what takes their place."""
import re

from .extensions import NAME


def pattern_of(text: bytes) -> 're.Pattern[bytes]':
    """A space stands for any white space."""
    return re.compile(text.replace(b' ', rb'\s+'), re.I | re.S)


# They run the service of a hosting provider, and no other server has them.
OF_PROVIDERS = (rb'google_(vacuum_mgmt|columnar_engine|db_advisor|job_scheduler)|rds_tools|aiven_extras|neon(_utils)?'
                rb'|azure|supabase_vault|pg_graphql|pgsodium|pgjwt')
# By the name under which they are reported.
LEFT_OUT = [(kind, pattern_of(pattern)) for kind, pattern in [
    ('owners', rb'ALTER(?!.*\sRENAME (\w+ )?OWNER TO) .*[^,\s] OWNER TO %s\s*;$' % NAME),
    ('owners', rb'(RE)?SET SESSION AUTHORIZATION|SET ROLE '),
    ('tablespaces', rb"SET default_tablespace = (?!\s|'';)"),
    ('settings of the database', rb'ALTER DATABASE |ALTER ROLE .* IN DATABASE '),
    ('roles', rb'(CREATE|ALTER|DROP) (ROLE|USER(?! MAPPING)) '),
    ('publications and subscriptions', rb'(CREATE|ALTER|COMMENT ON) (PUBLICATION|SUBSCRIPTION) '),
    ('event triggers', rb'(CREATE|ALTER|COMMENT ON) EVENT TRIGGER '),
    ('VACUUM', rb'VACUUM\b'),
    # pg_dump 17 sets it, and PostgreSQL 16 doesn't know it
    ('', rb'SET transaction_timeout = 0;'),
    # they have no effect on the result
    ('', rb'COMMENT ON (EXTENSION|DATABASE) |(CREATE|DROP) DATABASE '),
]]
LEFT_OUT_EXTENSION = pattern_of(rb'CREATE EXTENSION (?:IF NOT EXISTS )?"?(pg_stat_statements|%s)"?[\s;]' % OF_PROVIDERS)
# What --clean writes before the first object. The database is empty by then.
CLEANING = pattern_of(rb'DROP |SELECT pg_catalog.lo_unlink\(|'
                      rb'ALTER (FOREIGN TABLE|TABLE|DOMAIN) .* DROP (CONSTRAINT (IF EXISTS )?%s|DEFAULT);$' % NAME)
FIRST_OBJECT = pattern_of(rb'CREATE (?!OR REPLACE VIEW |DATABASE )')
GRANT = pattern_of(rb'GRANT |REVOKE |ALTER DEFAULT PRIVILEGES ')
# Without it, everyone could call a function that has the rights of its owner.
PRIVATE_ROUTINE = pattern_of(rb'REVOKE ALL ON (FUNCTION|PROCEDURE) .* FROM PUBLIC;')
IF_OWNED = (b'DO $load$ BEGIN %s EXCEPTION WHEN undefined_function OR invalid_schema_name OR insufficient_privilege '
            b'THEN NULL; END $load$;')
# The superuser owns the schemas of declared extensions. The statement is given in hex, as its text can have any quote.
SCHEMA_COMMENT = pattern_of(rb'COMMENT ON SCHEMA ')
IF_OWNER = (b"DO $load$ BEGIN EXECUTE pg_catalog.convert_from(pg_catalog.decode(%s, 'hex'), "
            b'pg_catalog.pg_client_encoding()); EXCEPTION WHEN insufficient_privilege THEN NULL; END $load$;')
# The grants of a script are meant for this server, unless they name the roles of another one.
IF_POSSIBLE = (b'DO $load$ BEGIN %s EXCEPTION WHEN undefined_object OR insufficient_privilege OR invalid_catalog_name '
               b"THEN RAISE WARNING 'left out a grant: %%', sqlerrm; END $load$;")
CONCURRENTLY = pattern_of(rb'^((?:CREATE (?:UNIQUE )?|DROP )INDEX|REINDEX \w+) CONCURRENTLY\b')
NEW_SCHEMA = pattern_of(rb'^CREATE SCHEMA (?=%s\s*;)' % NAME)

BEGIN = pattern_of(rb'(BEGIN|START TRANSACTION)\b')
END = pattern_of(rb'(?:(COMMIT|END)|ROLLBACK|ABORT)(?: WORK| TRANSACTION)?\s*;')
OTHER_END = pattern_of(rb'(COMMIT|END|ABORT|PREPARE TRANSACTION|ROLLBACK(?!( WORK| TRANSACTION)? TO ))\b')

# Only a superuser can turn all triggers off. The owner can do so for those of the app, so foreign keys are checked.
TRIGGER_SWITCH = pattern_of(rb'(?:RE)?SET (?:SESSION )?session_replication_role\b(.*replica)?')
RESET_ALL = pattern_of(rb'RESET ALL\b')
ALL_TRIGGERS = pattern_of(rb'(ALTER TABLE .* (?:DIS|EN)ABLE TRIGGER) ALL;')
TRIGGERS_OFF = b"""DO $load$ DECLARE t record; BEGIN
  CREATE TEMPORARY TABLE load_triggers AS SELECT tgrelid, tgname FROM pg_trigger JOIN pg_class c ON c.oid = tgrelid
    WHERE NOT tgisinternal AND tgenabled = 'O' AND relkind = 'r' AND pg_has_role(relowner, 'usage');
  FOR t IN TABLE pg_temp.load_triggers LOOP
    EXECUTE format('ALTER TABLE %s DISABLE TRIGGER %I', t.tgrelid::regclass, t.tgname);
  END LOOP;
END $load$;"""
TRIGGERS_ON = b"""DO $load$ DECLARE t record; BEGIN
  SET CONSTRAINTS ALL IMMEDIATE;
  FOR t IN SELECT * FROM pg_temp.load_triggers JOIN pg_trigger USING (tgrelid, tgname) LOOP
    EXECUTE format('ALTER TABLE %s ENABLE TRIGGER %I', t.tgrelid::regclass, t.tgname);
  END LOOP;
  DROP TABLE pg_temp.load_triggers;
END $load$;"""
