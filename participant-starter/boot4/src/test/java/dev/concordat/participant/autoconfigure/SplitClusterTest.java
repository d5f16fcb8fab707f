package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.internal.coordinator.client.CoordinatorClient;
import dev.concordat.participant.internal.coordinator.request.CommitReply;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Tests that a service does not use coordinators that have each formed a single-node cluster. */
@Tag("slow")
class SplitClusterTest {

    private static final TransactionId ID = new TransactionId("01ARZ3NDEKTSV4RRFFQ69G5FAV");

    private final StubCoordinator first = new StubCoordinator();
    private final StubCoordinator second = new StubCoordinator();
    private final ApplicationContextRunner service = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(ConcordatAutoConfiguration.class))
            .withPropertyValues(
                    "spring.application.name=shop",
                    "concordat.propagation.accept-unsigned=true",
                    "concordat.coordinator.urls=" + first.url() + "," + second.url());

    @AfterEach
    void stop() {
        first.close();
        second.close();
    }

    private static void standAlone(StubCoordinator node) {
        String view = """
                {"node":"n1","leader":"n1","term":1,"members":[{"node":"n1","role":"leader","url":"%s"}],
                 "log":{"lastIndex":3,"commitIndex":3,"appliedIndex":3,"snapshotIndex":-1}}
                """.formatted(node.url());
        node.respondWith(request -> request.path().equals("/v1/cluster")
                ? new StubCoordinator.Response(200, view)
                : StubCoordinator.committing(request));
    }

    private static CommitReply commit(CoordinatorClient client) {
        return client.commit(ID, List.of(), Duration.ofSeconds(1), Duration.ofSeconds(1), true, null);
    }

    @Test
    void startupFailsBeforeAnyOtherRequest() {
        standAlone(first);
        standAlone(second);

        service.run(context -> assertThat(context)
                .getFailure()
                .rootCause()
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContainingAll(first.url(), second.url(), "are not one cluster"));

        assertThat(first.requests()).extracting(StubCoordinator.Request::path).containsOnly("/v1/cluster");
    }

    @Test
    void runningServiceStopsSendingCommits() {
        standAlone(first);
        second.respondWith(StubCoordinator::refusing);

        service.run(context -> {
            CoordinatorClient client = context.getBean(CoordinatorClient.class);
            standAlone(second);

            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThat(commit(client))
                            .isInstanceOf(CommitReply.NothingDecided.class)
                            .asString()
                            .contains("are not one cluster"));
        });
    }
}
