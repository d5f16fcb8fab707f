package dev.concordat.verification.boot35;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.adapter.springweb.DeferredResponse;
import dev.concordat.participant.internal.adapter.springweb.RestClientBeanPostProcessor;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.CompletionIntent;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.TransactionRules;
import dev.concordat.participant.propagation.BranchPropagationInterceptor;
import dev.concordat.participant.propagation.OutgoingCalls;
import dev.concordat.participant.propagation.PropagationHosts;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.TransactionId;
import io.micrometer.observation.ObservationRegistry;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.mock.http.client.MockClientHttpRequest;
import org.springframework.mock.http.client.MockClientHttpResponse;
import org.springframework.web.client.RestClient;

/** Repeated requests on Spring 6, which runs each interceptor only once per request. */
class InterceptorChainTest {

    private final BranchRegistry registry = BranchRegistry.ofInitiator(new ParticipantName("travel"), false);
    private final BranchScope.Binding binding = new BranchScope(
                    TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]),
                    registry,
                    Duration.ofMinutes(5),
                    System::nanoTime,
                    new TransactionRules(true, PrepareMode.ON_REQUEST),
                    OwningCluster.STANDARD)
            .bind();
    private final BranchPropagationInterceptor propagation =
            new BranchPropagationInterceptor(new OutgoingCalls(new PropagationHosts(List.of("hotel"), List.of())));

    @AfterEach
    void unbind() {
        binding.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void eachRequestOfAnInterceptorHasItsOwnBranch(boolean outer) {
        ClientHttpRequestInterceptor twice = (request, body, execution) -> {
            execution.execute(request, body).close();
            return execution.execute(
                    new MockClientHttpRequest(HttpMethod.POST, URI.create("http://hotel/suites")), body);
        };

        post("/rooms", outer ? twice : propagation, outer ? propagation : twice);

        assertThat(committedBranches()).containsExactly("1", "2");
    }

    @Test
    void aRequestAfterOneToAnExcludedHostParticipates() {
        BranchPropagationInterceptor excluding = new BranchPropagationInterceptor(
                new OutgoingCalls(new PropagationHosts(List.of("hotel"), List.of("tokens"))));
        ClientHttpRequestInterceptor tokenFirst = (request, body, execution) -> {
            execution
                    .execute(new MockClientHttpRequest(HttpMethod.POST, URI.create("http://tokens/new")), body)
                    .close();
            return execution.execute(request, body);
        };

        post("/rooms", tokenFirst, excluding);

        assertThat(committedBranches()).containsExactly("1");
    }

    @Test
    void eachHopOfARedirectPassesTheInnerInterceptors() {
        List<String> seen = new ArrayList<>();
        ClientHttpRequestInterceptor recorder = (request, body, execution) -> {
            seen.add(request.getURI().getPath());
            return execution.execute(request, body);
        };

        post("/moved", propagation, recorder);

        assertThat(seen).containsExactly("/moved", "/rooms");
        assertThat(committedBranches()).containsExactly("1", "2");
    }

    @Test
    void aBeansFailureAbortsWithoutAnObservation() {
        RestClient client = (RestClient) new RestClientBeanPostProcessor(() -> propagation)
                .postProcessAfterInitialization(
                        RestClient.builder()
                                .requestFactory((address, method) -> hotel(method, address))
                                .build(),
                        "client");
        RestClient.ResponseSpec rejected = client.mutate()
                .observationRegistry(ObservationRegistry.NOOP)
                .build()
                .post()
                .uri("http://hotel/rooms")
                .retrieve()
                .onStatus(status -> true, (request, response) -> {
                    throw new IllegalStateException("rejected");
                });

        assertThatThrownBy(rejected::toBodilessEntity).hasMessage("rejected");

        assertThat(registry.rollbackCause()).isPresent();
    }

    private static void post(String path, ClientHttpRequestInterceptor... interceptors) {
        RestClient.builder()
                .requestFactory((address, method) -> hotel(method, address))
                .requestInterceptors(chain -> chain.addAll(List.of(interceptors)))
                .build()
                .post()
                .uri("http://hotel" + path)
                .retrieve()
                .toBodilessEntity();
    }

    /** Returns a request whose response has a yes vote for the branch that it names. */
    private static ClientHttpRequest hotel(HttpMethod method, URI address) {
        return new MockClientHttpRequest(method, address) {
            @Override
            protected ClientHttpResponse executeInternal() {
                if (address.getHost().equals("tokens")) {
                    return new MockClientHttpResponse();
                }
                TransactionHeader header = TransactionHeader.parse(
                        Objects.requireNonNull(getHeaders().getFirst(TransactionHeader.NAME)));
                MockClientHttpResponse response = new MockClientHttpResponse(
                        new byte[0], address.getPath().equals("/moved") ? HttpStatus.SEE_OTHER : HttpStatus.OK);
                response.getHeaders().setLocation(URI.create("/rooms"));
                response.getHeaders()
                        .set(
                                BranchesHeader.NAME,
                                "\"" + header.branch().value() + "\";participant=\"hotel\";vote=prepared");
                return new DeferredResponse(response, true);
            }
        };
    }

    private List<String> committedBranches() {
        return ((CompletionIntent.Commit) registry.sealForCompletion())
                .branches().stream().map(BranchRequest::branch).toList();
    }
}
