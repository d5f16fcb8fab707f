package dev.concordat.coordinator.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.process.LockHistory.Span;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks that the linearizability check accepts a correct history and rejects each kind of fault. */
class LockHistoryTest {

    private final LockHistory history = new LockHistory();

    /** The holder {@code first} is granted token 5 between 10 and 20, until 100. */
    @BeforeEach
    void grantFirst() {
        history.requested("first", 10);
        history.held("first", 5, 100, new Span(10, 20));
    }

    @Test
    void acceptsGrantsAfterAReleaseAndAfterAnExpiry() {
        history.free(new Span(15, 30));
        history.releaseRequested("first", 40);
        history.requested("second", 25);
        history.held("second", 6, 80, new Span(25, 45));
        history.ended("first", new Span(40, 50));
        history.free(new Span(85, 90));
        history.held("third", 9, 200, new Span(70, 95));

        assertThat(history.fault()).isEmpty();
    }

    @Test
    void rejectsTwoHoldersAtOnce() {
        history.held("second", 6, 200, new Span(50, 60));
        assertThat(history.fault()).isPresent();
    }

    @Test
    void rejectsATokenThatFalls() {
        history.requested("second", 110);
        history.held("second", 4, 200, new Span(110, 120));
        assertThat(history.fault()).isPresent();
    }

    @Test
    void rejectsARepeatedToken() {
        history.held("second", 5, 200, new Span(110, 120));
        assertThat(history.fault()).isPresent();
    }

    @Test
    void rejectsAStaleReadOfAFreeLock() {
        history.free(new Span(30, 40));
        assertThat(history.fault()).isPresent();
    }

    @Test
    void rejectsAStaleReadOfAReleasedHolder() {
        history.releaseRequested("first", 30);
        history.ended("first", new Span(30, 40));
        history.held("first", new Span(50, 60));
        assertThat(history.fault()).isPresent();
    }
}
