package dev.concordat.coordinator.history;

import dev.concordat.coordinator.transaction.Status;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The SQL conditions of a search, which never contain the caller's input, and the values of their parameters. */
final class WhereClause {

    private final StringJoiner conditions = new StringJoiner(" and ").add("true");
    private final Map<String, Object> parameters = new LinkedHashMap<>();
    private final String range;

    /** Times are compared as transaction ids, so that only the partitions of their days are read. */
    WhereClause(TransactionSearch search) {
        Function<Instant, String> firstId =
                time -> DailyPartitions.firstIdAt(time).value();
        add("id >= :from", "from", search.created().from(), firstId);
        add("id < :to", "to", search.created().to(), firstId);
        add("id < :after", "after", search.after(), TransactionId::value);
        range = conditions();
        add("status = :status", "status", search.status(), Status::wireName);
        add("reason = :reason", "reason", search.reason(), AbortReason::wireName);
        add("label_digest = :label::bigint", "label", search.label(), label -> Long.toString(label.digest()));
        add("name = :name", "name", search.name(), Function.identity());
        add("participants @> array[:participant::text]", "participant", search.participant(), ParticipantName::value);
        // An abort by an operator or by the coordinators may have no owner, and its label is not for every client.
        add(
                "(owner = :reader or (owner is null and (label_digest is null or view ->> 'initiator' = :reader)))",
                "reader",
                search.reader(),
                Function.identity());
    }

    private <T> void add(String condition, String name, @Nullable T criterion, Function<T, String> toParameter) {
        if (criterion != null) {
            conditions.add(condition);
            parameters.put(name, toParameter.apply(criterion));
        }
    }

    String conditions() {
        return conditions.toString();
    }

    /** Returns only the conditions on the id. */
    String range() {
        return range;
    }

    /** Only GIN indexes serve the operator for containment. */
    boolean usesGinIndex() {
        return conditions().contains("@>");
    }

    Map<String, Object> parameters() {
        return parameters;
    }
}
