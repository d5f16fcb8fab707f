package dev.concordat.coordinator.history;

import dev.concordat.protocol.TransactionId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The SQL conditions of a search, which never contain the caller's input. Pure.
 *
 * @param conditions SQL
 * @param parameters the values of its named parameters
 */
record WhereClause(String conditions, Map<String, Object> parameters) {

    /**
     * Builds the conditions. Times are compared as transaction ids, so that only the partitions of their days are read.
     */
    static WhereClause of(TransactionSearch search) {
        List<String> conditions = new ArrayList<>(List.of("true"));
        Map<String, Object> parameters = new LinkedHashMap<>();
        var from = search.created().from();
        var to = search.created().to();
        TransactionId after = search.after();
        add(
                "id >= :from",
                "from",
                from == null ? null : DailyPartitions.firstIdAt(from).value(),
                conditions,
                parameters);
        add("id < :to", "to", to == null ? null : DailyPartitions.firstIdAt(to).value(), conditions, parameters);
        add("id < :after", "after", after == null ? null : after.value(), conditions, parameters);
        add(
                "status = :status",
                "status",
                search.status() == null ? null : search.status().wireName(),
                conditions,
                parameters);
        add(
                "reason = :reason",
                "reason",
                search.reason() == null ? null : search.reason().wireName(),
                conditions,
                parameters);
        add("name = :name", "name", search.name(), conditions, parameters);
        add(
                "participants @> array[:participant::text]",
                "participant",
                search.participant() == null ? null : search.participant().value(),
                conditions,
                parameters);
        add("(owner is null or owner = :reader)", "reader", search.reader(), conditions, parameters);
        return new WhereClause(String.join(" and ", conditions), parameters);
    }

    private static void add(
            String condition,
            String name,
            @Nullable Object value,
            List<String> conditions,
            Map<String, Object> parameters) {
        if (value != null) {
            conditions.add(condition);
            parameters.put(name, value);
        }
    }
}
