package dev.concordat.coordinator.history;

import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.TransactionView;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.data.domain.Sort;
import org.springframework.data.jdbc.core.JdbcAggregateOperations;
import org.springframework.data.relational.core.query.Criteria;
import org.springframework.data.relational.core.query.Query;
import org.springframework.jdbc.core.simple.JdbcClient;
import tools.jackson.databind.json.JsonMapper;

/**
 * Searches the history in PostgreSQL. Methods block for a few seconds at most. Thread-safe.
 *
 * <p>All methods throw a {@link dev.concordat.coordinator.web.problem.ProblemException} if the database does not
 * respond.
 */
record HistoryReader(JdbcClient database, JdbcAggregateOperations aggregates, JsonMapper mapper) {

    private static final Logger log = LoggerFactory.getLogger(HistoryReader.class);

    private static final String SELECT = "select view, recorded_at, owner from history_transaction where ";

    /**
     * A transaction that was found.
     *
     * @param owner the owning principal; null if there is none
     */
    record StoredTransaction(
            HistoryView transaction, @Nullable String owner) {}

    /**
     * One page of transactions.
     *
     * @param next the value of {@code after} for the next page; absent on the last page
     * @param gaps absent if the searched time range has none
     */
    record HistoryPage(
            List<HistoryView> items,
            @Nullable String next,
            @Nullable List<GapView> gaps) {}

    /**
     * One page of operator actions.
     *
     * @param next the value of {@code after} for the next page; absent on the last page
     */
    record ActionPage(List<ActionView> items, @Nullable String next) {}

    @Nullable
    StoredTransaction find(TransactionId id) {
        return read(() -> database.sql(SELECT + "id = :id")
                .param("id", id.value())
                .query((row, rowNumber) -> new StoredTransaction(view(row, rowNumber), row.getString("owner")))
                .optional()
                .orElse(null));
    }

    HistoryPage search(TransactionSearch search) {
        return read(() -> {
            List<HistoryView> found =
                    new NewestMatches<>(database, new WhereClause(search), this::view).find(search.limit() + 1);
            boolean isLast = found.size() <= search.limit();
            List<HistoryView> items = isLast ? found : found.subList(0, search.limit());
            TimeRange pageRange = isLast
                    ? new TimeRange(search.created().from(), upperBound(search))
                    : new TimeRange(items.getLast().view().createdAt(), upperBound(search));
            return new HistoryPage(items, isLast ? null : items.getLast().view().transaction(), gaps(pageRange));
        });
    }

    private static @Nullable Instant upperBound(TransactionSearch search) {
        return search.after() == null ? search.created().to() : search.after().createdAt();
    }

    /** Returns the gaps that overlap this page's time range, or null if there are none. */
    private @Nullable List<GapView> gaps(TimeRange pageRange) {
        Criteria criteria = Criteria.empty();
        if (pageRange.from() != null) {
            criteria = criteria.and("to").greaterThan(pageRange.from());
        }
        if (pageRange.to() != null) {
            criteria = criteria.and("from").lessThan(pageRange.to());
        }
        List<GapView> gaps =
                aggregates.findAll(Query.query(criteria).sort(Sort.by("from").descending()), Gap.class).stream()
                        .map(Gap::view)
                        .toList();
        return gaps.isEmpty() ? null : gaps;
    }

    ActionPage search(ActionSearch search) {
        return read(() -> {
            List<Criteria> criteria = new ArrayList<>();
            add(
                    criteria,
                    search.timeRange().from(),
                    from -> Criteria.where("doneAt").greaterThanOrEquals(from));
            add(
                    criteria,
                    search.timeRange().to(),
                    to -> Criteria.where("doneAt").lessThan(to));
            add(
                    criteria,
                    search.operator(),
                    operator -> Criteria.where("operator").is(operator));
            add(criteria, search.action(), action -> Criteria.where("action").is(action));
            add(
                    criteria,
                    search.transaction(),
                    id -> Criteria.where("transaction").is(id.value()));
            add(criteria, search.after(), last -> Criteria.where("id").lessThan(last.value()));
            Query query = Query.query(Criteria.from(criteria))
                    .sort(Sort.by("id").descending())
                    .limit(search.limit() + 1);
            List<ActionView> found = aggregates.findAll(query, OperatorAction.class).stream()
                    .map(OperatorAction::view)
                    .toList();
            return search.page(found);
        });
    }

    private static <T> void add(
            List<Criteria> criteria, @Nullable T value, java.util.function.Function<T, Criteria> criterion) {
        if (value != null) {
            criteria.add(criterion.apply(value));
        }
    }

    private HistoryView view(ResultSet row, int rowNumber) throws SQLException {
        return new HistoryView(
                mapper.readValue(row.getString("view"), TransactionView.class),
                row.getObject("recorded_at", OffsetDateTime.class).toInstant());
    }

    private static <T extends @Nullable Object> T read(Supplier<T> query) {
        try {
            return query.get();
        } catch (DataAccessException e) {
            log.atDebug().setCause(e).log("The history cannot be read");
            throw Problem.HISTORY_UNAVAILABLE.because(
                    "The database at concordat.history.url does not respond: retry later. Nothing else"
                            + " depends on it; recently completed transactions are at /v1/transactions.");
        }
    }
}
