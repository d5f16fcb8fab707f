package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.Vote;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Tests that a method that returns before all participants have committed is logged and counted. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class IncompleteCommitsTest {

    private static final String METRIC = "concordat.commits.incomplete";
    private static final String WARNING = "returned before a participant confirmed";

    private final StubCoordinator coordinator = new StubCoordinator();
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    @AfterEach
    void stop() {
        coordinator.close();
    }

    private void commitTwice(String awaitCompletion) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        ConcordatAutoConfiguration.class, InitiatorMetricsAutoConfiguration.class))
                .withPropertyValues(
                        "spring.application.name=travel",
                        "concordat.propagation.accept-unsigned=true",
                        "concordat.coordinator.urls=" + coordinator.url(),
                        "concordat.await-completion=" + awaitCompletion)
                .run(context -> {
                    context.getBean("concordatInitiatorMeters", MeterBinder.class)
                            .bindTo(registry);
                    commit(context.getBean(GlobalTransactionTemplate.class));
                    commit(context.getBean(GlobalTransactionTemplate.class));
                });
    }

    private static void commit(GlobalTransactionTemplate template) {
        template.execute(GlobalTransactionOptions.DEFAULTS, transaction -> {
            var registry = BranchScope.current().orElseThrow().branches();
            registry.local().recordVote(registry.local().open(), Vote.PREPARED);
            registry.calls()
                    .recordResponse(
                            registry.calls().open(), BranchesHeader.parse("\"2\";participant=\"hotel\";vote=prepared"));
            return "done";
        });
    }

    private void givenSlowParticipant() {
        coordinator.respondWith(request -> new StubCoordinator.Response(200, """
                {"status":"committing","decision":"commit","branches":[
                  {"branch":"1","participant":"travel","state":"committed"},
                  {"branch":"2","participant":"hotel","state":"prepared"}]}"""));
    }

    @Test
    void lateParticipantIsCountedEachTimeAndLoggedOnce(CapturedOutput output) {
        givenSlowParticipant();

        commitTwice("1500ms");

        assertThat(registry.get(METRIC).tag("participant", "hotel").counter().count())
                .isEqualTo(2);
        assertThat(registry.get(METRIC).counters()).hasSize(1);
        assertThat(output.getAll().lines().filter(line -> line.contains(WARNING)))
                .singleElement()
                .asString()
                .contains("participant=hotel");
    }

    @Test
    void applicationThatDoesNotWaitIsCountedButNotWarned(CapturedOutput output) {
        givenSlowParticipant();

        commitTwice("0");

        assertThat(registry.get(METRIC).tag("participant", "hotel").counter().count())
                .isEqualTo(2);
        assertThat(output).doesNotContain(WARNING);
    }

    @Test
    void completeCommitIsNotReported(CapturedOutput output) {
        commitTwice("1s");

        assertThat(registry.find(METRIC).counters()).isEmpty();
        assertThat(output).doesNotContain(WARNING);
    }
}
