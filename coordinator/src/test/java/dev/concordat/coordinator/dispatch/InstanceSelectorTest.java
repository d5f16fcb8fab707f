package dev.concordat.coordinator.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.ParticipantName;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class InstanceSelectorTest {

    private static final String ONE = "http://localhost:1";
    private static final String TWO = "http://localhost:2";
    private static final CallTarget BANK = new CallTarget(new ParticipantName("bank"), null);

    private final FakeCore core = new FakeCore();
    private final InstanceSelector instanceSelector = new InstanceSelector(BANK, 0);

    private @Nullable String next() {
        return instanceSelector.next(core.applied(), core.now);
    }

    private void two() {
        core.register("bank", "1", ONE);
        core.register("bank", "2", TWO);
    }

    @Test
    void unregisteredParticipantHasNoUrl() {
        assertThat(next()).isNull();
        assertThat(instanceSelector.size(core.applied())).isZero();
    }

    @Test
    void selectsInstancesRoundRobin() {
        two();
        List<String> called = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            called.add(String.valueOf(next()));
        }

        assertThat(called).containsExactly(TWO, ONE, TWO, ONE);
        assertThat(instanceSelector.size(core.applied())).isEqualTo(2);
    }

    @Test
    void targetWithItsOwnUrlUsesOnlyThatUrl() {
        two();
        InstanceSelector own =
                new InstanceSelector(new CallTarget(new ParticipantName("bank"), "http://localhost:9"), 0);

        assertThat(own.next(core.applied(), core.now)).isEqualTo("http://localhost:9");
        assertThat(own.size(core.applied())).isOne();
    }

    @Test
    void prefersInstancesWithAValidLease() {
        core.register("bank", "1", ONE);
        core.now += 60_000;
        core.register("bank", "2", TWO);

        assertThat(List.of(String.valueOf(next()), String.valueOf(next()))).containsOnly(TWO);
    }

    @Test
    void triesAllInstancesIfNoLeaseIsValid() {
        two();
        core.now += 60_000;
        core.register("other", "1", "http://localhost:3");

        assertThat(List.of(String.valueOf(next()), String.valueOf(next()))).containsExactlyInAnyOrder(ONE, TWO);
    }

    @Test
    void skipsAFailedInstanceForAWhile() {
        two();
        instanceSelector.recordFailure(ONE, core.now);

        core.now += InstanceSelector.SKIP_MILLIS - 1;
        assertThat(List.of(String.valueOf(next()), String.valueOf(next()))).containsOnly(TWO);

        core.now += 1;
        assertThat(List.of(String.valueOf(next()), String.valueOf(next()))).containsExactlyInAnyOrder(ONE, TWO);
    }

    @Test
    void selectsAnInstanceAgainImmediatelyAfterASuccess() {
        two();
        instanceSelector.recordFailure(ONE, core.now);
        instanceSelector.recordSuccess(ONE);

        assertThat(List.of(String.valueOf(next()), String.valueOf(next()))).containsExactlyInAnyOrder(ONE, TWO);
    }

    @Test
    void stillTriesInstancesIfAllHaveFailed() {
        core.register("bank", "1", ONE);
        instanceSelector.recordFailure(ONE, core.now);

        assertThat(next()).isEqualTo(ONE);
    }

    @Test
    void retainsFailuresOfTheMostRecentUrlsOnly() {
        two();
        instanceSelector.recordFailure(ONE, core.now);
        for (int i = 0; i < 63; i++) {
            instanceSelector.recordFailure("http://localhost:" + (1_000 + i), core.now);
        }
        assertThat(List.of(String.valueOf(next()), String.valueOf(next()))).containsOnly(TWO);

        instanceSelector.recordFailure("http://localhost:2000", core.now);

        assertThat(List.of(String.valueOf(next()), String.valueOf(next()))).containsExactlyInAnyOrder(ONE, TWO);
    }

    @Test
    void repeatedFailureCountsAsTheMostRecent() {
        two();
        instanceSelector.recordFailure(ONE, core.now);
        for (int i = 0; i < 63; i++) {
            instanceSelector.recordFailure("http://localhost:" + (1_000 + i), core.now);
        }
        instanceSelector.recordFailure(ONE, core.now);
        instanceSelector.recordFailure("http://localhost:2000", core.now);

        assertThat(List.of(String.valueOf(next()), String.valueOf(next()))).containsOnly(TWO);
    }
}
