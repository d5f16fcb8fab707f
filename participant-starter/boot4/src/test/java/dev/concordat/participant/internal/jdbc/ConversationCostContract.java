package dev.concordat.participant.internal.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.database.JdbcResource;
import dev.concordat.participant.internal.jdbc.database.ParticipatingDatabase;
import dev.concordat.participant.internal.jdbc.datasource.DataSourceRegistry;
import dev.concordat.participant.internal.jdbc.datasource.DatabaseEntry;
import dev.concordat.participant.internal.jdbc.datasource.JdbcHolderLocator;
import dev.concordat.participant.internal.transaction.branch.CallParameters;
import dev.concordat.participant.internal.transaction.branch.HolderList;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ScopePolicy;
import dev.concordat.participant.internal.transaction.incoming.CallRejectedException;
import dev.concordat.participant.internal.transaction.incoming.HolderLocator;
import dev.concordat.participant.internal.transaction.incoming.IncomingCall;
import dev.concordat.participant.internal.transaction.incoming.Withdrawal;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Counts the round trips and statements of a conversation , in which each call inserts one row in a
 * local transaction. A pool sometimes opens or checks a connection, so each count is the least of several.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class ConversationCostContract {

    private static final HolderList THIS_INSTANCE = new HolderList(List.of("bank/i-1"), true);

    /** Round trips, including those of the driver and the insert. */
    public record Cost(int firstCall, int laterCall, int vote, int phaseTwo) {}

    protected abstract RoundTripCounter wire();

    /** Returns the wrapped pool, whose connections pass the counter. */
    protected abstract DataSource dataSource();

    /** Returns the database of the instance {@code i-1}, whose connections pass the counter. */
    protected abstract ParticipatingDatabase database();

    /** Returns the resource of a second instance, whose connections pass the counter. */
    protected abstract JdbcResource otherInstance();

    protected abstract Cost expected();

    /** Returns the round trips of a commit by an instance that did not prepare the branch. */
    protected abstract int phaseTwoElsewhere();

    /** Returns the round trips of one query for other holders. */
    protected abstract int holderQuery();

    @Test
    void callsWithACompleteListDoNotQueryForHolders() {
        assertThat(measure(HolderList.EMPTY, THIS_INSTANCE)).isEqualTo(expected());
    }

    @Test
    void eachCallWithoutAListQueriesOnce() {
        Cost cost = measure(null, null);

        assertThat(cost.firstCall()).isEqualTo(expected().firstCall() + holderQuery());
        assertThat(cost.laterCall()).isEqualTo(expected().laterCall() + holderQuery());
    }

    @Test
    void concurrentCallQueriesOnlyUntilAHolderIsListed() {
        Cost cost = measure(new HolderList(List.of(), false), new HolderList(THIS_INSTANCE.holders(), false));

        assertThat(cost.firstCall()).isEqualTo(expected().firstCall() + holderQuery());
        assertThat(cost.laterCall()).isEqualTo(expected().laterCall());
    }

    @Test
    void anotherInstanceCommitsAfterALookup() {
        HolderLocator locator = locator();
        List<Integer> commits = new ArrayList<>();
        for (int run = 0; run < 5; run++) {
            BranchKey key = PooledService.newKey("1");
            call(locator, key, 1, HolderList.EMPTY);
            vote(key);
            commits.add(wire().during(() ->
                    assertThat(otherInstance().commit(key).result()).isEqualTo(CommitResult.DONE)));
            // The preparer may still receive the order, after a pause.
            commit(key);
        }

        assertThat(Collections.min(commits)).isEqualTo(phaseTwoElsewhere());
    }

    @Test
    void hundredthCallCostsAsMuchAsTheTenth() {
        BranchKey key = PooledService.newKey("1");
        HolderLocator locator = locator();
        List<Integer> calls = new ArrayList<>();
        for (int number = 1; number <= 100; number++) {
            calls.add(call(locator, key, number, number == 1 ? HolderList.EMPTY : THIS_INSTANCE));
        }
        database().resource().rollback(key);

        assertThat(Collections.min(calls.subList(95, 100)))
                .isEqualTo(Collections.min(calls.subList(5, 10)))
                .isEqualTo(expected().laterCall());
    }

    /** Counts a pattern in what a branch of one call sends until it is committed, once the driver has prepared its statements. */
    protected final long countInBranch(String regex) {
        return countInBranch(regex, ScopePolicy.DEFAULT);
    }

    protected final long countInBranch(String regex, ScopePolicy policy) {
        HolderLocator locator = locator();
        return IntStream.range(0, 20)
                .mapToObj(run -> PooledService.newKey("1"))
                .map(key -> wire().sentDuring(() -> {
                    call(locator, key, 1, HolderList.EMPTY, policy);
                    vote(key);
                    commit(key);
                }))
                .mapToLong(sent -> Pattern.compile(regex, Pattern.DOTALL)
                        .matcher(sent)
                        .results()
                        .count())
                .min()
                .orElseThrow();
    }

    /** Returns the round trips of a first call that runs one query in a read-only local transaction. */
    protected final int readOnlyCall() {
        TransactionTemplate reader = new TransactionTemplate(new DataSourceTransactionManager(dataSource()));
        reader.setReadOnly(true);
        Runnable query = () -> reader.executeWithoutResult(
                status -> new JdbcTemplate(dataSource()).queryForList("select text from note where text = ?", "a"));
        return IntStream.range(0, 5)
                .map(run -> call(locator(), PooledService.newKey("1"), 1, HolderList.EMPTY, ScopePolicy.DEFAULT, query))
                .min()
                .orElseThrow();
    }

    private Cost measure(@Nullable HolderList first, @Nullable HolderList later) {
        HolderLocator locator = locator();
        List<Cost> costs = IntStream.range(0, 5)
                .mapToObj(run -> PooledService.newKey("1"))
                .map(key ->
                        new Cost(call(locator, key, 1, first), call(locator, key, 2, later), vote(key), commit(key)))
                .toList();
        return new Cost(
                least(costs, Cost::firstCall),
                least(costs, Cost::laterCall),
                least(costs, Cost::vote),
                least(costs, Cost::phaseTwo));
    }

    private static int least(List<Cost> costs, ToIntFunction<Cost> step) {
        return costs.stream().mapToInt(step).min().orElseThrow();
    }

    private HolderLocator locator() {
        DataSourceRegistry registry = mock();
        List<DatabaseEntry> entries = List.of(new DatabaseEntry(mock(), database(), mock(), mock()));
        when(registry.entries()).thenReturn(entries);
        return new JdbcHolderLocator(JdbcFixture.OWNER.participant(), () -> registry, () -> mock());
    }

    private int call(HolderLocator locator, BranchKey key, int number, @Nullable HolderList list) {
        return call(locator, key, number, list, ScopePolicy.DEFAULT);
    }

    private int call(HolderLocator locator, BranchKey key, int number, @Nullable HolderList list, ScopePolicy policy) {
        return call(
                locator,
                key,
                number,
                list,
                policy,
                () -> new TransactionTemplate(new DataSourceTransactionManager(dataSource()))
                        .executeWithoutResult(status -> new JdbcTemplate(dataSource())
                                .update(
                                        "insert into note (text) values (?)",
                                        UUID.randomUUID().toString())));
    }

    private int call(
            HolderLocator locator,
            BranchKey key,
            int number,
            @Nullable HolderList list,
            ScopePolicy policy,
            Runnable work) {
        TransactionHeader header = new TransactionHeader(
                        key.transaction(), Duration.ofMinutes(1), new BranchId(Integer.toString(number)))
                .withPrepare(PrepareMode.ON_REQUEST);
        CallParameters parameters = new CallParameters(true, null, list, null);
        return wire().during(() -> {
            assertThat(locator.findOtherHolder(header, parameters)).isEmpty();
            IncomingCall call = open(header, parameters);
            call.scope().setPolicy(policy, false);
            try (BranchScope.Binding binding = call.scope().bind()) {
                work.run();
            }
            call.finish(false, 200, null);
        });
    }

    private static IncomingCall open(TransactionHeader header, CallParameters parameters) {
        try {
            return TestDefaults.incomingCalls(JdbcFixture.OWNER.participant(), scope -> null, Withdrawal.NONE)
                    .open(header, parameters);
        } catch (CallRejectedException e) {
            throw new IllegalStateException(e);
        }
    }

    private int vote(BranchKey key) {
        return wire().during(
                        () -> assertThat(database().resource().vote(key).vote()).isEqualTo(Vote.PREPARED));
    }

    private int commit(BranchKey key) {
        return wire().during(() ->
                assertThat(database().resource().commit(key).result()).isEqualTo(CommitResult.DONE));
    }
}
