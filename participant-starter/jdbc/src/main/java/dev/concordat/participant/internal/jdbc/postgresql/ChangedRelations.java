package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.jdbc.dialect.SnapshotSql.Violation;
import dev.concordat.participant.internal.support.OptOut;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Queries that find the relations for which an imported snapshot does not hold. The server resolves names, storage, view
 * definitions and partitions in the present catalog. Queries of the catalog show the snapshot, and its functions the present.
 */
final class ChangedRelations {

    /** A row of the snapshot whose {@code xmax} has committed since. The arithmetic adds the epoch to that id. */
    private static final String REPLACED_ROW = """
            case when x.xmax <> '0' and pg_catalog.age(x.xmax) <= pg_catalog.age(s.oldest::xid) then
              pg_catalog.pg_xact_status((s.oldest::text::bigint + pg_catalog.age(s.oldest::xid)
                - pg_catalog.age(x.xmax))::text::xid8) = 'committed' end""";

    private static final String CHANGED = """
            (c.oid is null
             or c.relfilenode <> coalesce(pg_catalog.pg_relation_filenode(r.oid), 0)
             or pg_catalog.format('%I.%I', n.nspname, c.relname) is distinct from
                (pg_catalog.pg_identify_object('pg_catalog.pg_class'::regclass, r.oid, 0)).identity
                and c.relpersistence <> 't'
             or c.relispartition <> coalesce(pg_catalog.pg_partition_root(r.oid) <> r.oid, false)
             or exists (select from pg_catalog.pg_rewrite x where x.ev_class = r.oid and REPLACED_ROW)
             or exists (select from pg_catalog.pg_attribute x where x.attrelid = r.oid and REPLACED_ROW)
             or exists (select from pg_catalog.pg_inherits x where x.inhrelid = r.oid and REPLACED_ROW)
             or exists (select from pg_catalog.pg_inherits x where x.inhparent = r.oid and REPLACED_ROW))
            """.replace("REPLACED_ROW", REPLACED_ROW);

    private static final String UNVERSIONED = """
            case when c.relkind = 'S' then 'a sequence' when c.relkind = 'f' then 'a foreign table'
              when exists (select from pg_catalog.pg_subscription_rel x where x.srrelid = r.oid)
              then 'a copy that logical replication fills' end""";

    /** OIDs below 16384 are the system catalogs. */
    private static final String QUERY = """
            select coalesce(c.relname::text, r.oid::regclass::text), %s as kind from (%s) r
              cross join (select pg_catalog.pg_snapshot_xmin(pg_catalog.pg_current_snapshot()) as oldest) s
              left join lateral (select * from pg_catalog.pg_class where oid = r.oid offset 0) c on true
              left join lateral (select * from pg_catalog.pg_namespace where oid = c.relnamespace offset 0) n on true
             where r.oid >= 16384 and case when %s is not null then true
               when pg_catalog.pg_get_indexdef(r.oid) is null then %s end
             order by kind limit 1""";

    /** Checks the relations that the transaction has read, on each of which it has a lock. */
    static final String LOCKED = QUERY.formatted(
            UNVERSIONED,
            "select relation as oid from pg_catalog.pg_locks where pid = pg_catalog.pg_backend_pid() and locktype = 'relation'",
            UNVERSIONED,
            CHANGED);

    /** Also checks that no other table or view of the snapshot has changed. */
    static final String ALL = "(" + LOCKED + ") union all ("
            + QUERY.formatted(
                    "null::text",
                    "select oid from pg_catalog.pg_class where relkind in ('r', 'p', 'v', 'm') and relpersistence <> 't'",
                    "null",
                    CHANGED)
            + ")";

    private ChangedRelations() {}

    static Optional<Violation> first(ResultSet rows) throws SQLException {
        if (!rows.next()) {
            return Optional.empty();
        }
        String kind = rows.getString(2);
        return Optional.of(
                kind == null
                        ? Violation.changed("table " + rows.getString(1))
                        : Violation.unversioned("'" + rows.getString(1) + "' is " + kind
                                + ", which no snapshot covers. Query it in " + OptOut.METHOD));
    }
}
