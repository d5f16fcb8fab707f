package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.participant.propagation.BranchPropagationFilter;
import dev.concordat.participant.propagation.OutgoingCalls;
import dev.concordat.participant.propagation.PropagationHosts;
import dev.concordat.protocol.ReadOnlyHeader;
import dev.concordat.protocol.SnapshotHeader;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.http.HttpStatus;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Hooks;
import reactor.core.publisher.Mono;

/** Tests the default of {@code spring.reactor.context-propagation}, and its explicit values. */
class ReactorDefaultTest {

    private static final String PROPERTY = "spring.reactor.context-propagation";

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(LibraryHooksAutoConfiguration.class));

    @Test
    void bothCallsOfAFlatMapCarryTheSnapshot() {
        List<String> markers = new CopyOnWriteArrayList<>();
        WebClient client = new BranchPropagationFilter(
                        OutgoingCalls.acceptingStubs(new PropagationHosts(List.of("bank"), List.of())))
                .instrument(WebClient.builder()
                        .exchangeFunction(request -> {
                            markers.add(String.valueOf(request.headers().getFirst(ReadOnlyHeader.NAME)));
                            return Mono.delay(Duration.ofMillis(20))
                                    .map(tick ->
                                            ClientResponse.create(HttpStatus.OK).build());
                        })
                        .build());
        BranchScope read = BranchScope.ofSnapshot(
                new SnapshotHeader("the-cut", List.of(), Duration.ofMinutes(1), false), System::nanoTime);

        runner.run(context -> {
            BranchScope.Binding binding = read.bind();
            try {
                get(client).flatMap(first -> get(client)).block();
            } finally {
                binding.close();
            }
        });

        assertThat(markers).hasSize(2).allMatch(marker -> marker.contains("the-cut"));
    }

    private static Mono<?> get(WebClient client) {
        return client.get().uri("http://bank/balance").retrieve().toBodilessEntity();
    }

    @Test
    void limitedInstallsNothingAndAClosedContextLeavesNothing() {
        boolean before = Hooks.isAutomaticContextPropagationEnabled();

        runner.run(context ->
                assertThat(Hooks.isAutomaticContextPropagationEnabled()).isTrue());
        runner.withPropertyValues(PROPERTY + "=LIMITED").run(context -> {
            assertThat(context).doesNotHaveBean("concordatReactorPropagation");
            assertThat(Hooks.isAutomaticContextPropagationEnabled()).isEqualTo(before);
        });
    }

    @Test
    void subscriptionsJoinUnlessPropagationIsLimited() {
        assertThat(joins(new MockEnvironment())).isTrue();
        assertThat(joins(new MockEnvironment().withProperty(PROPERTY, "AUTO"))).isTrue();
        assertThat(joins(new MockEnvironment().withProperty(PROPERTY, "limited")))
                .isFalse();
    }

    private static boolean joins(MockEnvironment environment) {
        return ScopeConfiguration.concordatScopePolicy(
                        environment, Signatures.NONE, new OutgoingCalls(new PropagationHosts(List.of(), List.of())))
                .joinsSubscriptions();
    }
}
