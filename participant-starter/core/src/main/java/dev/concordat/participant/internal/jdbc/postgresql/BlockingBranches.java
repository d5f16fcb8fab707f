package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.branch.Gid;
import dev.concordat.participant.internal.jdbc.dialect.IndependentJdbc;
import dev.concordat.participant.internal.recovery.BlockingBranch;
import java.sql.Array;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcOperations;

/** Lists a participant's prepared branches in one database, under any role, with the tables that they lock. */
final class BlockingBranches {

    /** The locks of a prepared transaction belong to no process; the lock on its own xid identifies their holder. */
    private static final String QUERY = """
            with held as (select * from pg_locks where pid is null),
            locked as (
              select held.virtualtransaction as holder, array_agg(distinct held.relation::regclass::text) as tables
              from held join pg_class c on c.oid = held.relation and c.relkind in ('r', 'p', 'm')
              where held.database = (select oid from pg_database where datname = current_database())
              group by held.virtualtransaction)
            select p.gid, extract(epoch from p.prepared) * 1000 as prepared, coalesce(locked.tables, '{}') as tables
            from pg_prepared_xacts p
              left join held as own on own.locktype = 'transactionid' and own.transactionid = p.transaction
              left join locked on locked.holder = own.virtualtransaction
            where p.database = current_database() and starts_with(p.gid, ?)
            order by p.prepared
            limit 256
            """;

    private final JdbcOperations jdbc;
    private final Gid.Owner owner;

    BlockingBranches(DataSource dataSource, Gid.Owner owner) {
        this.jdbc = IndependentJdbc.of(dataSource);
        this.owner = owner;
    }

    /** Returns the prepared branches, oldest first. */
    List<BlockingBranch> list() {
        return jdbc.query(QUERY, (row, number) -> read(row), Gid.PREFIX).stream()
                .flatMap(Optional::stream)
                .toList();
    }

    private Optional<BlockingBranch> read(ResultSet row) throws SQLException {
        Instant since = Instant.ofEpochMilli(row.getLong("prepared"));
        Array tables = row.getArray("tables");
        List<String> names =
                Arrays.stream((Object[]) tables.getArray()).map(String::valueOf).toList();
        return Gid.parse(owner, row.getString("gid")).map(gid -> new BlockingBranch(gid.key(), since, names));
    }
}
