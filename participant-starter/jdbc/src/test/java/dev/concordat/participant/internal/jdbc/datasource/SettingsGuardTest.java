package dev.concordat.participant.internal.jdbc.datasource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.concordat.participant.internal.jdbc.database.ParticipatingDatabase;
import dev.concordat.participant.internal.jdbc.dialect.SettingsReport;
import dev.concordat.participant.internal.recovery.Diagnosis;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.dao.DataAccessResourceFailureException;

/** Tests when the settings of a running service's database are checked, and how long a result holds. */
class SettingsGuardTest {

    private static final Duration TICK = Duration.ofSeconds(1);

    private final ParticipatingDatabase database = mock();
    private Supplier<SettingsReport> settings = SettingsGuardTest::safe;
    private long now;
    private int queries;
    private final SettingsGuard guard = new SettingsGuard(database, this::query, () -> now);

    private SettingsReport query() {
        queries++;
        return settings.get();
    }

    private static SettingsReport safe() {
        return new SettingsReport(List.of(), List.of());
    }

    private static SettingsReport unsafe() {
        return new SettingsReport(List.of(new Diagnosis("fsync is off", "Set fsync=on.")), List.of());
    }

    private static SettingsReport unreadable() {
        throw new DataAccessResourceFailureException("permission denied");
    }

    private void checkAfter(Duration time, Supplier<SettingsReport> current) {
        now += time.toNanos();
        settings = current;
        guard.checkIfDue();
    }

    @BeforeEach
    void start() {
        guard.requireFit();
    }

    @Test
    void aRecentResultCostsNoQuery() {
        checkAfter(TICK, SettingsGuardTest::unsafe);

        assertThat(guard.refusal()).isNull();
        assertThat(queries).isOne();
    }

    @Test
    void onlyAFindingThatAppearsTwiceInARowRefusesBranches() {
        checkAfter(SettingsGuard.INTERVAL, SettingsGuardTest::unsafe);
        assertThat(guard.refusal()).isNull();
        checkAfter(TICK, SettingsGuardTest::safe);
        checkAfter(SettingsGuard.INTERVAL, SettingsGuardTest::unsafe);
        assertThat(guard.refusal()).isNull();

        checkAfter(TICK, SettingsGuardTest::unsafe);

        assertThat(guard.refusal()).isEqualTo("fsync is off. Set fsync=on.");
    }

    @Test
    void aRefusalOutlastsAFailedCheckAndEndsWithASafeResultFromNewSessions() {
        settings = SettingsGuardTest::unsafe;
        guard.check();
        checkAfter(TICK, SettingsGuardTest::unreadable);
        assertThat(guard.refusal()).contains("fsync is off");

        checkAfter(SettingsGuard.INTERVAL, SettingsGuardTest::safe);

        verify(database).reconnect();
        assertThat(guard.refusal()).isNull();
    }

    @Test
    void aPassExpiresWhileTheChecksFail() {
        checkAfter(SettingsGuard.MAX_AGE.minus(TICK), SettingsGuardTest::unreadable);
        assertThat(guard.refusal()).isNull();

        checkAfter(TICK, SettingsGuardTest::unreadable);

        assertThat(guard.lastRefusal()).contains("could not be checked: permission denied");
    }

    @Test
    void aBranchChecksTheSettingsItselfIfThePeriodicCheckHasStopped() {
        now += SettingsGuard.MAX_AGE.toNanos();
        settings = SettingsGuardTest::unsafe;

        assertThat(guard.refusal()).contains("fsync is off");
    }

    @Test
    void aSlowPassDoesNotReplaceALaterFinding() {
        checkAfter(SettingsGuard.INTERVAL, () -> {
            now += TICK.toNanos();
            settings = SettingsGuardTest::unsafe;
            guard.check();
            return safe();
        });

        assertThat(guard.refusal()).contains("fsync is off");
    }

    @Test
    void aStandbyIsNotChecked() {
        when(database.isStandby()).thenReturn(true);

        checkAfter(SettingsGuard.MAX_AGE, SettingsGuardTest::unsafe);

        assertThat(guard.refusal()).isNull();
        assertThat(queries).isOne();
    }
}
