package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.internal.XaName;
import dev.concordat.protocol.internal.XaTimeouts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;

/**
 * Reads the server's prepared transactions. {@code XA RECOVER} lists those of all schemas and users, with nothing but
 * their names. The age, the timeout and the cluster of a branch come from its uncommitted fence row. Thread-safe.
 */
final class XaRecover {

    private static final Logger LOG = LoggerFactory.getLogger(XaRecover.class);

    private final MySqlDatabase database;

    XaRecover(MySqlDatabase database) {
        this.database = database;
    }

    /** A prepared branch of this participant in this schema. */
    record Branch(Gid gid, Duration age, Duration timeout) {}

    /**
     * All prepared transactions of the server.
     *
     * @param owned oldest first
     */
    record Listing(List<Branch> owned, List<XaName> others) {}

    private record Row(String key, String participant, String cluster, Duration age, int timeoutCode) {}

    List<XaName> all() {
        return database.jdbc()
                .query(
                        "xa recover",
                        (row, number) ->
                                XaName.read(row.getBytes("data"), row.getInt("gtrid_length"), row.getLong("formatID")));
    }

    Optional<Gid> find(Gid.Owner owner, BranchKey key) {
        return ofTransaction(owner, key)
                .filter(gid -> gid.key().branch().equals(key.branch()))
                .findFirst();
    }

    /** Returns another prepared branch of the same transaction, if one can be found. */
    Optional<BranchKey> sibling(Gid.Owner owner, BranchKey key) {
        try {
            return ofTransaction(owner, key).map(Gid::key).findFirst();
        } catch (DataAccessException e) {
            // The result only improves an error message.
            LOG.debug("Could not list the prepared branches of a transaction, transaction={}", key.transaction(), e);
            return Optional.empty();
        }
    }

    private Stream<Gid> ofTransaction(Gid.Owner owner, BranchKey key) {
        String prefix = key.transaction() + ":";
        return all().stream()
                .filter(xid -> xid.key().startsWith(prefix))
                .flatMap(xid -> Xid.gid(xid, owner, owner.clusterOf(key), database.schema()).stream());
    }

    Listing list(Gid.Owner owner) {
        String prefix = Xid.prefix(owner, database.schema());
        List<XaName> all = all();
        String participant = owner.participant().value();
        Map<String, Row> rows = rows(all.stream()
                        .filter(xid -> xid.qualifier().startsWith(prefix))
                        .toList())
                .stream()
                .filter(row -> row.participant().equals(participant))
                .collect(Collectors.toMap(Row::key, row -> row, (first, duplicate) -> first));
        List<Branch> owned = new ArrayList<>();
        List<XaName> others = new ArrayList<>();
        for (XaName xid : all) {
            Row row = rows.getOrDefault(xid.key(), new Row(xid.key(), participant, owner.cluster(), Duration.ZERO, 0));
            Optional<Gid> gid = xid.qualifier().startsWith(prefix)
                    ? Xid.gid(xid, owner, row.cluster(), database.schema())
                    : Optional.empty();
            Duration timeout = xid.timeout(row.timeoutCode());
            gid.ifPresentOrElse(found -> owned.add(new Branch(found, row.age(), timeout)), () -> others.add(xid));
        }
        owned.sort(Comparator.comparing(Branch::age).reversed());
        return new Listing(owned, others);
    }

    /** Returns the branches in this schema. Their names hash the schema with the participant, whom only the fence row names. */
    List<Gid> ofAnyParticipant() {
        List<XaName> all = all();
        return rows(all).stream()
                .flatMap(row -> all.stream()
                        .filter(xid -> xid.key().equals(row.key()))
                        .flatMap(xid -> Xid.gid(
                                xid,
                                new Gid.Owner(row.cluster(), new ParticipantName(row.participant())),
                                row.cluster(),
                                database.schema())
                                .stream()))
                .toList();
    }

    private List<Row> rows(List<XaName> xids) {
        String transactions = xids.stream()
                .map(xid -> xid.key().split(":", -1)[0])
                .filter(id -> id.matches("[0-9A-Za-z]+"))
                .distinct()
                .collect(Collectors.joining("', '"));
        if (transactions.isEmpty()) {
            return List.of();
        }
        String sql = "select concat(transaction_id, ':', branch), participant, coordinator,"
                + " greatest(0, timestampdiff(microsecond, created_at, utc_timestamp(6))) div 1000, "
                + XaTimeouts.STORED_CODE + " from "
                + database.fence().name() + " where transaction_id in ('" + transactions + "')";
        return database.queryUncommitted(
                sql,
                (row, number) -> new Row(
                        row.getString(1),
                        row.getString(2),
                        row.getString(3),
                        Duration.ofMillis(row.getLong(4)),
                        row.getInt(5)));
    }
}
