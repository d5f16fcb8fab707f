package dev.concordat.participant.internal.jdbc.lostupdate;

import dev.concordat.participant.internal.jdbc.lostupdate.sql.Name;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.Overwrite;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.ParsedSql;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.TableRead;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The tables that global transactions have written in this instance, and the columns by which they select the rows. Thread-safe. */
final class GlobalTables {

    private static final int MAX_TABLES = 100_000;
    private static final int MAX_KEYS = 16;

    private final Map<String, Set<List<String>>> keys = new ConcurrentHashMap<>();

    void add(ParsedSql write) {
        for (Name table : write.written()) {
            if (!contains(table) && keys.size() < MAX_TABLES) {
                keys.putIfAbsent(table.value(), ConcurrentHashMap.newKeySet(1));
            }
        }
        Overwrite overwrite = write.overwrite();
        if (overwrite != null && !overwrite.keyColumns().isEmpty()) {
            Set<List<String>> known = keys.get(overwrite.table().value());
            if (known != null && known.size() < MAX_KEYS) {
                known.add(overwrite.keyColumns());
            }
        }
    }

    boolean isEmpty() {
        return keys.isEmpty();
    }

    boolean contains(Name table) {
        return keys.containsKey(table.value());
    }

    /** Whether the read concerns one of these tables, and a later write will probably not find its values. */
    boolean cannotTrace(TableRead read) {
        Set<List<String>> known = keys.get(read.table().value());
        if (known == null || read.hidesValues()) {
            return known != null;
        }
        return !known.isEmpty()
                && !read.columns().isEmpty()
                && known.stream().noneMatch(columns -> columns.stream().anyMatch(read::knows));
    }
}
