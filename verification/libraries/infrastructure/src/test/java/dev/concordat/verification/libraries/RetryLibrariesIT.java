package dev.concordat.verification.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Named.named;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.TurnFailure;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.retry.TransientFailures;
import dev.failsafe.Failsafe;
import io.github.resilience4j.retry.Retry;
import io.github.resilience4j.retry.RetryConfig;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jdbi.v3.core.Jdbi;
import org.jooq.DSLContext;
import org.jooq.SQLDialect;
import org.jooq.impl.DSL;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.core.retry.RetryPolicy;
import org.springframework.core.retry.RetryTemplate;
import org.springframework.dao.ConcurrencyFailureException;

/** The starter recognizes retry libraries and transaction callbacks by their stack frames, which an upgrade can rename. */
@Tag("slow")
class RetryLibrariesIT extends ShopFixture {

    private static final String INSERT = "insert into note values (?)";

    private final AtomicInteger attempts = new AtomicInteger();

    static Stream<Named<Consumer<Runnable>>> retryLibraries() {
        return Stream.of(
                named("Spring Framework", work -> new RetryTemplate().invoke(work)),
                named(
                        "Spring Retry",
                        work -> org.springframework.retry.support.RetryTemplate.defaultInstance()
                                .execute(context -> {
                                    work.run();
                                    return true;
                                })),
                named("Resilience4j", work -> Retry.ofDefaults("notes").executeRunnable(work)),
                named(
                        "Failsafe",
                        work -> Failsafe.with(dev.failsafe.RetryPolicy.ofDefaults())
                                .run(work::run)));
    }

    static Stream<Named<Consumer<Runnable>>> librariesWithThePredicate() {
        TransientFailures predicate = new TransientFailures();
        return Stream.of(
                named(
                        "Spring Framework",
                        work -> new RetryTemplate(RetryPolicy.builder()
                                        .predicate(predicate)
                                        .delay(Duration.ZERO)
                                        .build())
                                .invoke(work)),
                named(
                        "Spring Retry",
                        work -> org.springframework.retry.support.RetryTemplate.builder()
                                .retryOn(predicate)
                                .build()
                                .execute(context -> {
                                    work.run();
                                    return true;
                                })),
                named(
                        "Resilience4j",
                        work -> Retry.of(
                                        "notes",
                                        RetryConfig.custom()
                                                .retryOnException(predicate)
                                                .waitDuration(Duration.ofMillis(1))
                                                .build())
                                .executeRunnable(work)));
    }

    @ParameterizedTest
    @MethodSource("librariesWithThePredicate")
    void libraryRetriesATransactionOnlyAfterAConflict(Consumer<Runnable> library) {
        assertThatThrownBy(() -> library.accept(() -> commit(() -> {
                    if (attempts.incrementAndGet() == 1) {
                        jdbc.execute("do 'begin raise serialization_failure; end'");
                    }
                    throw new IllegalStateException("sold out");
                })))
                .hasMessage("sold out");

        assertThat(attempts).hasValue(2);
    }

    @ParameterizedTest
    @CsvSource({
        "conflict, , true",
        "conflict, SUSPEND, true",
        "conflict, ABORT_SAGA, false",
        "lost call, SUSPEND, true",
        "lost call, ABORT_SAGA, false"
    })
    void sagaIsRetriedUnlessItsEarlierTurnsAreLost(String failure, @Nullable TurnFailure onFailure, boolean expected) {
        GlobalTransactionOptions begin = GlobalTransactionOptions.DEFAULTS.withSaga();
        GlobalTransactionOptions turn = onFailure == null
                ? begin
                : GlobalTransactionOptions.DEFAULTS
                        .withResume(global.execute(
                                begin, saga -> Objects.requireNonNull(saga).suspend()))
                        .withOnFailure(onFailure);

        Throwable thrown = catchThrowable(() -> global.execute(turn, saga -> {
            if (failure.equals("conflict")) {
                local.executeWithoutResult(status -> jdbc.execute("do 'begin raise serialization_failure; end'"));
            }
            BranchScope.current().orElseThrow().branches().setRollbackOnly(AbortCode.LOST_CALL, "no response");
            return true;
        }));

        assertThat(thrown).isInstanceOfAny(ConcurrencyFailureException.class, GlobalTransactionAbortedException.class);
        assertThat(TransientFailures.isTransient(thrown)).isEqualTo(expected);
    }

    @ParameterizedTest
    @MethodSource("retryLibraries")
    void retryOfALibraryReplacesTheFailedAttempt(Consumer<Runnable> library) {
        commit(() -> library.accept(this::springAttempt));

        assertOnlyCommitted(NOTES);
    }

    @Test
    void repeatWithoutALibraryAborts() {
        assertFallbackAborts(Runnable::run, this::springAttempt, this::springAttempt);
    }

    @Test
    void onlyTheSameJooqCallbackIsARetry() {
        DSLContext jooq = DSL.using(dataSource, SQLDialect.POSTGRES);

        assertOnlyTheSameCallbackIsARetry(first -> {
            if (first) {
                jooq.transaction(local -> attempt(id -> local.dsl().execute(INSERT, id)));
            } else {
                jooq.transaction(local -> local.dsl().execute(INSERT, committed));
            }
        });
    }

    @Test
    void onlyTheSameJdbiCallbackIsARetry() {
        Jdbi jdbi = Jdbi.create(dataSource);

        assertOnlyTheSameCallbackIsARetry(first -> {
            if (first) {
                jdbi.useTransaction(handle -> attempt(id -> handle.execute(INSERT, id)));
            } else {
                jdbi.useTransaction(handle -> handle.execute(INSERT, committed));
            }
        });
    }

    /** The argument of {@code callbacks} chooses between two callbacks of one method, of which the first fails once. */
    private void assertOnlyTheSameCallbackIsARetry(Consumer<Boolean> callbacks) {
        Consumer<Runnable> library = Retry.ofDefaults("notes")::executeRunnable;
        assertFallbackAborts(library, () -> callbacks.accept(true), () -> callbacks.accept(false));

        attempts.set(0);
        commit(() -> library.accept(() -> callbacks.accept(true)));
        assertOnlyCommitted(NOTES);
    }

    private void assertFallbackAborts(Consumer<Runnable> library, Runnable failing, Runnable fallback) {
        assertThatThrownBy(() -> commit(() -> library.accept(() -> {
                    assertThatThrownBy(failing::run).hasMessage("first attempt");
                    fallback.run();
                })))
                .isInstanceOfSatisfying(
                        GlobalTransactionAbortedException.class,
                        abort -> assertThat(abort.reason()).isEqualTo("rolled-back"));
        assertThat(column(NOTES)).doesNotContain(aborted, committed);
    }

    private void springAttempt() {
        local.executeWithoutResult(status -> attempt(id -> jdbc.update(INSERT, id)));
    }

    private void attempt(Consumer<String> insert) {
        if (attempts.incrementAndGet() == 1) {
            insert.accept(aborted);
            throw new IllegalStateException("first attempt");
        }
        insert.accept(committed);
    }
}
