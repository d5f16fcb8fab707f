package dev.concordat.participant.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.internal.adapter.springweb.NonRedirectingRequestFactory;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.propagation.BranchPropagationInterceptor;
import dev.concordat.participant.propagation.HttpComponentsPropagation;
import dev.concordat.participant.propagation.OutgoingCalls;
import dev.concordat.participant.propagation.PropagatingHttpClient;
import dev.concordat.participant.propagation.PropagationHosts;
import dev.concordat.participant.testapp.HotelService;
import dev.concordat.participant.testapp.Journeys;
import dev.concordat.participant.testapp.Notes;
import dev.concordat.participant.testapp.RunningNotes;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.participant.testapp.VotingRounds;
import dev.concordat.verification.support.PostgresServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.hc.client5.http.classic.methods.HttpGet;
import org.apache.hc.client5.http.classic.methods.HttpPost;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.HttpClientSettings;
import org.springframework.boot.http.client.HttpRedirects;
import org.springframework.cloud.client.loadbalancer.LoadBalancerInterceptor;
import org.springframework.http.HttpHeaders;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.support.HttpRequestWrapper;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.HttpServerErrorException;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientException;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Tests the effects of calls in a global transaction, with every HTTP client. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("removal") // Applications still use RestTemplate.
class CallsIT {

    private final StubCoordinator coordinator = new StubCoordinator();
    private RunningNotes travel;
    private RunningNotes hotel;
    private Journeys journeys;
    private Notes notes;
    private RestClient http;

    @BeforeAll
    void start() {
        hotel = RunningNotes.start(
                CallsApplication.class,
                PostgresServer.shared().createDatabase(),
                "hotel",
                coordinator,
                "concordat.participant.requires-new=join");
        travel = RunningNotes.start(
                CallsApplication.class,
                PostgresServer.shared().createDatabase(),
                "travel",
                coordinator,
                "concordat.propagation.hosts=127.0.0.1",
                "concordat.propagation.excluded-hosts=http://localhost:" + hotel.port() + "/idle",
                "hotel.url=" + hotel.url(""),
                "spring.http.serviceclient.hotel.base-url=" + hotel.url(""),
                "spring.http.serviceclient.hotel-reactive.base-url=" + hotel.url(""));
    }

    @AfterAll
    void stop() {
        travel.close();
        hotel.close();
        coordinator.close();
    }

    @BeforeEach
    void clear() {
        hotel.clear();
        coordinator.reset();
        hotel.bean(Rooms.class).startAgain();
        travel.clear();
        travel.bean(Rooms.class).startAgain();
        coordinator.respondWith(new VotingRounds(Map.of("travel", travel, "hotel", hotel)));
        journeys = travel.bean(Journeys.class);
        notes = travel.bean(Notes.class);
        http = travel.bean(RestClient.class);
    }

    @Test
    void callOfAClientThatIsNotABeanIsRejected() {
        RestTemplate plain = new RestTemplate();

        assertThatThrownBy(() -> journeys.run(() -> plain.postForEntity(hotel.url("/write/room"), null, String.class)))
                .hasStackTraceContaining("its client does not carry the transaction");

        assertThat(hotel.notes()).isEmpty();
    }

    @Nested
    class FailedCall {

        @Test
        void isLeftOutOfTheCommitOfASuccessfulRetry() throws Exception {
            journeys.run(() -> {
                notes.write("trip");
                assertThatThrownBy(() -> callHotel("/fail-once/room"))
                        .isInstanceOf(HttpServerErrorException.InternalServerError.class);
                assertThat(hotel.unfinished()).isEmpty();
                callHotel("/fail-once/room");
            });

            assertThat(committed()).contains("\"branch\":\"3\"").doesNotContain("\"branch\":\"2\"");
            assertThat(hotel.prepared()).hasSize(1);
            assertThat(hotel.commitPrepared()).containsExactly("room");
        }

        @Test
        void keepsTheEarlierWriteOfAnInterceptorOnTheInjectedBuilder() throws Exception {
            RestClient following = travel.bean(RestClient.Builder.class)
                    .requestInterceptor((request, body, execution) -> {
                        execution.execute(request, body).close();
                        HttpRequestWrapper next = new HttpRequestWrapper(request) {
                            @Override
                            public URI getURI() {
                                return request.getURI().resolve("suite");
                            }
                        };
                        return execution.execute(next, body);
                    })
                    .build();

            journeys.run(() ->
                    following.post().uri(hotel.url("/write/room")).retrieve().toBodilessEntity());

            assertThat(committed()).contains("\"branch\":\"1\"");
            assertThat(hotel.commitPrepared()).containsExactly("room", "suite");
        }

        @Test
        void leavesNothingWhenTheCallerContinues() throws Exception {
            journeys.run(() -> {
                notes.write("trip");
                assertThatThrownBy(() -> callHotel("/write-then-fail/room")).isInstanceOf(RestClientException.class);
            });

            assertThat(committed()).contains("\"branch\":\"1\"").doesNotContain("hotel");
            assertThat(hotel.unfinished()).isEmpty();
        }

        @Test
        void leavesNothingWhenAnIntermediateCallerSucceeds() throws Exception {
            journeys.run(() -> callHotel("/nested-caught/" + travel.port() + "/deep"));

            assertThat(committed()).contains("\"branch\":\"1\"").doesNotContain("1.1");
            assertThat(travel.unfinished()).isEmpty();
            assertThat(hotel.prepared()).hasSize(1);
        }

        @Test
        void abortsIfItsNestedCallJoinedOtherWork() {
            assertThatThrownBy(() -> journeys.run(() -> {
                        notes.write("trip");
                        assertThatThrownBy(() -> callHotel("/nested-then-fail/" + travel.port() + "/deep"))
                                .isInstanceOf(RestClientException.class);
                    }))
                    .isInstanceOf(GlobalTransactionAbortedException.class)
                    .hasMessageContaining("held-with-failed-work");

            assertThat(hotel.unfinished()).isEmpty();
            assertThat(travel.unfinished()).isEmpty();
        }

        @Test
        void isListedInTheAbort() {
            assertThatThrownBy(() -> journeys.run(() -> callHotel("/nested-then-fail/" + travel.port() + "/deep")))
                    .isInstanceOf(RestClientException.class);

            assertThat(coordinator.decisions()).singleElement().satisfies(request -> {
                assertThat(request.path()).endsWith("/abort");
                assertThat(request.body()).contains("\"branch\":\"1.1\",\"participant\":\"travel\"");
            });
        }

        /** Each call prepares a branch of its own. */
        @Nested
        @Tag("slow")
        class WithEarlyPrepare {

            @BeforeEach
            void selectEarlyPrepare() {
                journeys = travel.create(Journeys.Early.class);
            }

            @Test
            void abortsIfAnotherRequestHasPreparedItsBranch() {
                RestClient repeating = travel.bean(RestClient.Builder.class)
                        .requestInterceptor((request, body, execution) -> {
                            // Another row, so that only the fence rows conflict.
                            RestClient.create()
                                    .post()
                                    .uri(hotel.url("/write/suite"))
                                    .headers(headers -> headers.addAll(request.getHeaders()))
                                    .retrieve()
                                    .toBodilessEntity();
                            return execution.execute(request, body);
                        })
                        .build();

                assertThatThrownBy(() -> journeys.run(() -> {
                            notes.write("trip");
                            assertThatThrownBy(() -> repeating
                                            .post()
                                            .uri(hotel.url("/write/room"))
                                            .retrieve()
                                            .toBodilessEntity())
                                    .hasMessageContaining("has already prepared");
                        }))
                        .isInstanceOf(GlobalTransactionAbortedException.class)
                        .hasMessageContaining("has already prepared branch 2");
            }

            @Test
            void isLeftOutOfTheCommitOfASuccessfulRetry() throws Exception {
                journeys.run(() -> {
                    notes.write("trip");
                    assertThatThrownBy(() -> callHotel("/fail-once/room"))
                            .isInstanceOf(HttpServerErrorException.InternalServerError.class);
                    assertThat(hotel.unfinished()).isEmpty();
                    callHotel("/fail-once/room");
                });

                assertThat(committed()).contains("\"branch\":\"3\"").doesNotContain("\"branch\":\"2\"");
                assertThat(hotel.prepared()).hasSize(1);
                assertThat(hotel.fence()).containsExactly("2 tombstone");
            }

            @Test
            void excludesItsNestedCallsFromTheCommit() throws Exception {
                journeys.run(() -> {
                    notes.write("trip");
                    assertThatThrownBy(() -> callHotel("/nested-then-fail/" + travel.port() + "/deep"))
                            .isInstanceOf(RestClientException.class);
                });

                assertThat(committed()).contains("\"branch\":\"1\"").doesNotContain("\"branch\":\"2");
                assertThat(hotel.unfinished()).isEmpty();
                assertThat(travel.prepared())
                        .as("its own and one that ends by its inquiry")
                        .hasSize(2);
            }
        }
    }

    @Test
    void requiresNewAtTheStartOfACallIsABranch() throws Exception {
        journeys.run(() -> callHotel("/new-transaction/room"));

        assertThat(committed()).contains("\"branch\":\"1\"");
        assertThat(hotel.prepared()).hasSize(1);
    }

    @Nested
    class UnreportedRollback {

        @ParameterizedTest
        @ValueSource(strings = {"/swallow/room", "/swallow-by-handler/room"})
        void failsTheCommitAndIsNamed(String path) {
            assertThatThrownBy(() -> journeys.run(() -> {
                        notes.write("trip");
                        callHotel(path);
                    }))
                    .isInstanceOf(GlobalTransactionAbortedException.class)
                    .hasMessageContaining("branch 2 of hotel")
                    .hasMessageContaining("Notes.writeAndFail")
                    .hasMessageContaining("@ToleratesRollback")
                    .satisfies(thrown -> {
                        if (path.contains("handler")) {
                            assertThat(thrown).hasMessageContaining("the hotel is full");
                        }
                    });
        }

        @Test
        void isAcceptedWhenTheMethodToleratesIt() throws Exception {
            journeys.run(() -> callHotel("/tolerated/room"));

            assertThat(committed()).contains("\"branch\":\"1\"");
            assertThat(hotel.prepared()).hasSize(1);
        }

        @Test
        void failsTheCommitAtTheInitiatorToo() {
            assertThatThrownBy(() -> journeys.run(() -> {
                        callHotel("/write/room");
                        assertThatThrownBy(() -> notes.writeAndFail("trip")).isInstanceOf(IllegalStateException.class);
                    }))
                    .isInstanceOfSatisfying(
                            GlobalTransactionAbortedException.class,
                            thrown -> assertThat(thrown.reason()).isEqualTo("rolled-back"));
            assertThat(coordinator.decisions())
                    .singleElement()
                    .satisfies(request -> assertThat(request.path()).endsWith("/abort"));
        }

        @Test
        void canBeToleratedInCode() throws Exception {
            journeys.run(() -> {
                callHotel("/write/room");
                GlobalTransactionContext.toleratingRollback(() ->
                        assertThatThrownBy(() -> notes.writeAndFail("trip")).isInstanceOf(IllegalStateException.class));
            });

            assertThat(committed()).contains("hotel");
        }

        @Test
        void isNotSupersededByARetryWithoutALibrary() {
            assertThatThrownBy(() -> journeys.run(() -> callHotel("/retried/room")))
                    .isInstanceOf(GlobalTransactionAbortedException.class)
                    .hasMessageContaining("Rooms.bookAtTheSecondAttempt");
        }

        @Nested
        @SuppressWarnings("JUnitMethodInvoked") // Repeats some of the enclosing tests in this mode.
        @Tag("slow")
        class WithEarlyPrepare {

            @BeforeEach
            void selectEarlyPrepare() {
                journeys = travel.create(Journeys.Early.class);
            }

            @Test
            void failsTheCommitWithoutAStatementAndKeepsItsException() {
                assertThatThrownBy(() -> journeys.runTolerating(() -> {
                            callHotel("/write/room");
                            journeys.runAllOrNothing(() -> {
                                throw new IllegalArgumentException("out of stock");
                            });
                        }))
                        .isInstanceOfSatisfying(GlobalTransactionAbortedException.class, thrown -> {
                            assertThat(thrown.reason()).isEqualTo("rolled-back");
                            assertThat(thrown)
                                    .hasMessageContaining("Journeys$Early.runAllOrNothing")
                                    .hasSuppressedException(new IllegalArgumentException("out of stock"));
                        });
            }

            @Test
            void failsTheCommitAtTheInitiatorToo() {
                UnreportedRollback.this.failsTheCommitAtTheInitiatorToo();
            }

            @Test
            void isAcceptedWhenTheMethodToleratesIt() throws Exception {
                UnreportedRollback.this.isAcceptedWhenTheMethodToleratesIt();
            }
        }
    }

    @Nested
    @Tag("slow")
    class Redirects {

        private RestClient client(String kind) {
            ClientHttpRequestFactoryBuilder<?> builder = switch (kind) {
                case "jdk" -> ClientHttpRequestFactoryBuilder.jdk();
                case "reactor" -> ClientHttpRequestFactoryBuilder.reactor();
                case "simple" -> ClientHttpRequestFactoryBuilder.simple();
                default -> ClientHttpRequestFactoryBuilder.httpComponents();
            };
            HttpClientSettings noRedirects = HttpClientSettings.defaults().withRedirects(HttpRedirects.DONT_FOLLOW);
            return RestClient.builder()
                    .bufferContent((address, method) -> kind.equals("buffered"))
                    .requestFactory(
                            new NonRedirectingRequestFactory(builder.build(), () -> builder.build(noRedirects), true))
                    .requestInterceptor(travel.bean(BranchPropagationInterceptor.class))
                    .build();
        }

        @ParameterizedTest
        @ValueSource(strings = {"jdk", "reactor", "simple", "http-components", "buffered"})
        void losesNoVoteAfterAPost(String kind) throws Exception {
            RestClient client = client(kind);
            journeys.run(() -> assertThat(client.post()
                            .uri(hotel.url("/see-other/room"))
                            .retrieve()
                            .body(String.class))
                    .isEqualTo("shown"));

            assertHotelCommits("room");
        }

        @Test
        void losesNoVoteWithClientsFromBootsBuilders() throws Exception {
            journeys.run(() -> {
                callHotel("/see-other/room");
                travel.bean(RestTemplate.class).postForEntity(hotel.url("/temporarily/room"), "body", String.class);
                assertThat(travel.bean(WebClient.class)
                                .post()
                                .uri(hotel.url("/see-other/table"))
                                .retrieve()
                                .bodyToMono(String.class)
                                .block())
                        .isEqualTo("shown");
                assertThat(travel.bean(HotelFeign.class).seeOther("bar")).isEqualTo("shown");
            });

            assertHotelCommits("bar", "room", "room-first", "room-second", "table");
        }

        @ParameterizedTest
        @ValueSource(strings = {"/see-other/room", "/see-other-at-once/room"})
        void isRefusedIfTheClientMayFollowItSilently(String path) throws Exception {
            RestClient following = RestClient.builder()
                    .requestFactory(new JdkClientHttpRequestFactory(HttpClient.newBuilder()
                            .followRedirects(HttpClient.Redirect.ALWAYS)
                            .build()))
                    .requestInterceptor(travel.bean(BranchPropagationInterceptor.class))
                    .build();
            journeys.run(() -> {
                notes.write("trip");
                assertThatThrownBy(() ->
                                following.post().uri(hotel.url(path)).retrieve().toBodilessEntity())
                        .isInstanceOf(HttpClientErrorException.Conflict.class)
                        .hasMessageContaining("redirect-in-transaction");
            });

            assertThat(committed()).doesNotContain("hotel");
            assertThat(hotel.unfinished()).isEmpty();
        }

        /** The order of the interceptors depends on whether the client was created by Boot's builder or before it. */
        @ParameterizedTest
        @ValueSource(booleans = {true, false})
        void losesNoVoteWithALoadBalancedClient(boolean balancedBelow) throws Exception {
            ClientHttpRequestFactoryBuilder<?> jdk = ClientHttpRequestFactoryBuilder.jdk();
            HttpClientSettings noRedirects = HttpClientSettings.defaults().withRedirects(HttpRedirects.DONT_FOLLOW);
            RestClient client = balanced(
                    new NonRedirectingRequestFactory(jdk.build(), () -> jdk.build(noRedirects), true), balancedBelow);
            journeys.run(() -> assertThat(client.post()
                            .uri("http://hotels/see-other/room")
                            .retrieve()
                            .body(String.class))
                    .isEqualTo("shown"));

            assertHotelCommits("room");
        }

        @ParameterizedTest
        @ValueSource(booleans = {true, false})
        void isRefusedIfALoadBalancedClientFollowsItSilently(boolean balancedBelow) throws Exception {
            RestClient client = balanced(
                    new JdkClientHttpRequestFactory(HttpClient.newBuilder()
                            .followRedirects(HttpClient.Redirect.ALWAYS)
                            .build()),
                    balancedBelow);
            journeys.run(() -> {
                notes.write("trip");
                assertThatThrownBy(() -> client.post()
                                .uri("http://hotels/see-other/room")
                                .retrieve()
                                .toBodilessEntity())
                        .isInstanceOf(HttpClientErrorException.Conflict.class);
            });

            assertThat(committed()).doesNotContain("hotel");
            assertThat(hotel.unfinished()).isEmpty();
        }

        @Test
        void failsIfTheLoadBalancerTakesItsHostForAService() {
            ClientHttpRequestFactory jdk = new JdkClientHttpRequestFactory();
            RestClient client = balanced(new NonRedirectingRequestFactory(jdk, () -> jdk, true), true);

            assertThatThrownBy(() -> journeys.run(() -> client.post()
                            .uri("http://hotels/see-own-address")
                            .retrieve()
                            .toBodilessEntity()))
                    .hasMessageContaining("no service is named 127.0.0.1");
        }

        private RestClient balanced(ClientHttpRequestFactory factory, boolean balancedBelow) {
            BranchPropagationInterceptor ours = new BranchPropagationInterceptor(
                    new OutgoingCalls(new PropagationHosts(List.of("hotels", "127.0.0.1"), List.of())));
            LoadBalancerInterceptor balancer =
                    new LoadBalancerInterceptor(new SingleInstanceLoadBalancer(URI.create(hotel.url(""))));
            return RestClient.builder()
                    .requestFactory(factory)
                    .requestInterceptors(
                            all -> all.addAll(balancedBelow ? List.of(ours, balancer) : List.of(balancer, ours)))
                    .build();
        }

        @Test
        void isFollowedNormallyOutsideATransaction() {
            assertThat(http.post().uri(hotel.url("/see-other/room")).retrieve().body(String.class))
                    .isEqualTo("shown");
            assertThat(hotel.notes()).containsExactly("room");
        }

        /** Each hop is a branch, whose vote is in its response. */
        @Nested
        @SuppressWarnings("JUnitMethodInvoked") // Repeats some of the enclosing tests in this mode.
        @Tag("slow")
        class WithEarlyPrepare {

            @BeforeEach
            void selectEarlyPrepare() {
                journeys = travel.create(Journeys.Early.class);
            }

            @Test
            void losesNoVoteAfterAPost() throws Exception {
                Redirects.this.losesNoVoteAfterAPost("jdk");

                assertThat(committed())
                        .contains("\"branch\":\"1\",\"participant\":\"hotel\",\"vote\":\"prepared\"")
                        .contains("\"branch\":\"2\",\"participant\":\"hotel\",\"vote\":\"read-only\"");
            }

            @Test
            void losesNoVoteWithClientsFromBootsBuilders() throws Exception {
                Redirects.this.losesNoVoteWithClientsFromBootsBuilders();

                assertPreparedVotes(5);
            }
        }
    }

    @Nested
    class EveryClient {

        @Test
        void propagatesTheTransaction() throws Exception {
            journeys.run(() -> {
                callHotel("/write/by-rest-client");
                travel.bean(RestTemplate.class).postForEntity(hotel.url("/write/by-template"), null, String.class);
                travel.bean(HotelService.class).write("by-interface");
                travel.bean(ReactiveHotel.class).write("by-reactive-interface").block();
                travel.bean(HotelFeign.class).write("by-feign");
                web("by-web-client").block();
                web("by-web-client-elsewhere")
                        .subscribeOn(Schedulers.boundedElastic())
                        .block();
                jdk("by-jdk");
                apache("by-apache");
                RestClient.builder()
                        .requestInterceptor(travel.bean(BranchPropagationInterceptor.class))
                        .build()
                        .post()
                        .uri(hotel.url("/write/by-hand"))
                        .retrieve()
                        .toBodilessEntity();
            });

            assertHotelCommits(
                    "by-rest-client",
                    "by-template",
                    "by-interface",
                    "by-reactive-interface",
                    "by-feign",
                    "by-web-client",
                    "by-web-client-elsewhere",
                    "by-jdk",
                    "by-apache",
                    "by-hand");
        }

        @Test
        void losesNoneOfEightConcurrentCalls() throws Exception {
            ExecutorService threads = Executors.newFixedThreadPool(8);
            try {
                journeys.run(() -> {
                    BranchScope scope = BranchScope.current().orElseThrow();
                    List<Future<?>> calls = new ArrayList<>();
                    for (int i = 0; i < 8; i++) {
                        String text = "parallel-" + i;
                        Journeys.Work call = switch (i % 4) {
                            case 0 -> () -> callHotel("/write/" + text);
                            case 1 -> () -> web(text).block();
                            case 2 -> () -> travel.bean(HotelFeign.class).write(text);
                            default -> () -> jdk(text);
                        };
                        calls.add(threads.submit(() -> {
                            BranchScope.Binding binding = scope.bind();
                            try {
                                call.run();
                                return null;
                            } finally {
                                binding.close();
                            }
                        }));
                    }
                    for (Future<?> call : calls) {
                        call.get(20, TimeUnit.SECONDS);
                    }
                });
            } finally {
                threads.shutdownNow();
            }

            assertHotelCommits(
                    IntStream.range(0, 8).mapToObj(i -> "parallel-" + i).toArray(String[]::new));
        }

        @Test
        @Tag("slow")
        void staysAtomicWhenThreadsShareIt() throws Exception {
            ExecutorService threads = Executors.newCachedThreadPool();
            try (SharedClients clients = new SharedClients(travel, hotel)) {
                for (Map.Entry<String, SharedClients.Shared> client : clients.byName.entrySet()) {
                    hotel.clear();
                    CyclicBarrier start = new CyclicBarrier(8);
                    List<Callable<Boolean>> users = IntStream.range(0, 8)
                            .mapToObj(user -> GlobalTransactionContext.outside(
                                    () -> useThenAbort(client.getValue(), user, start)))
                            .toList();
                    for (Future<Boolean> user : threads.invokeAll(users)) {
                        assertThat(user).as(client.getKey()).succeedsWithin(Duration.ZERO);
                    }
                    assertThat(hotel.notes()).as(client.getKey()).containsExactly("1", "3", "5", "7");
                    assertThat(hotel.unfinished()).as(client.getKey()).isEmpty();
                }
            } finally {
                threads.shutdownNow();
            }
        }

        /** Users with an odd number write outside any transaction, and the others abort theirs. */
        private boolean useThenAbort(SharedClients.Shared client, int user, CyclicBarrier start) throws Exception {
            start.await(1, TimeUnit.MINUTES);
            for (int i = 0; i < 100; i++) {
                assertThat(client.use().get()).isNotNull();
            }
            if (user % 2 == 1) {
                client.call().write("" + user);
            } else {
                assertThatThrownBy(() -> journeys.run(() -> {
                            client.call().write("" + user);
                            throw new IllegalStateException("abort");
                        }))
                        .hasMessage("abort");
            }
            return true;
        }

        /** Unlike a race, this shows on any machine. */
        @Test
        void buildOnlyReadsTheFiltersOfASharedBuilder() {
            WebClient.Builder shared = travel.bean(WebClient.Builder.class);

            var unused = shared.filters(chain -> chain.forEach(filter -> shared.build()));
            var unusedToo = shared.filters(List::clear).build();

            var unusedAgain = shared.filters(chain -> assertThat(chain).isEmpty());
        }

        @Test
        void refusesToCallAfterItsScopeHasEnded() throws Exception {
            BranchScope[] scope = new BranchScope[1];
            List<Mono<String>> assembled = new ArrayList<>();
            journeys.run(() -> {
                scope[0] = BranchScope.current().orElseThrow();
                assembled.add(web("late"));
            });

            BranchScope.Binding binding = scope[0].bind();
            try {
                assertThatThrownBy(() -> callHotel("/write/late"))
                        .isInstanceOf(BranchRefusedException.class)
                        .hasMessageContaining("/write/late is not called")
                        .hasMessageContaining("Wait for work on other threads");
                assertThatThrownBy(() -> travel.bean(HotelFeign.class).write("late"))
                        .isInstanceOf(BranchRefusedException.class);
                assertThatThrownBy(() -> jdk("late")).isInstanceOf(BranchRefusedException.class);
                assertThatThrownBy(() -> apache("late")).isInstanceOf(BranchRefusedException.class);
            } finally {
                binding.close();
            }
            assertThatThrownBy(() -> assembled.get(0).block()).isInstanceOf(BranchRefusedException.class);
            assertThat(hotel.unfinished()).isEmpty();
            assertThat(hotel.notes()).isEmpty();
        }

        @Test
        void apacheClientLosesNoVoteAfterARedirect() throws Exception {
            try (CloseableHttpClient client = travel.bean(HttpComponentsPropagation.class)
                    .addTo(HttpClients.custom())
                    .build()) {
                journeys.run(() -> client.execute(new HttpPost(hotel.url("/see-other/room")), response -> {
                    assertThat(response.getCode()).isEqualTo(200);
                    return null;
                }));
            }

            assertHotelCommits("room");
        }

        /** Each call is a branch, whose vote is in its response. */
        @Nested
        @SuppressWarnings("JUnitMethodInvoked") // Repeats some of the enclosing tests in this mode.
        @Tag("slow")
        class WithEarlyPrepare {

            @BeforeEach
            void selectEarlyPrepare() {
                journeys = travel.create(Journeys.Early.class);
            }

            @Test
            void propagatesTheTransaction() throws Exception {
                EveryClient.this.propagatesTheTransaction();

                assertPreparedVotes(10);
            }

            @Test
            void losesNoneOfEightConcurrentCalls() throws Exception {
                EveryClient.this.losesNoneOfEightConcurrentCalls();

                assertPreparedVotes(8);
            }

            @Test
            void apacheClientGivesEachHopItsOwnBranch() throws Exception {
                apacheClientLosesNoVoteAfterARedirect();

                assertThat(committed())
                        .contains("\"branch\":\"1\",\"participant\":\"hotel\",\"vote\":\"prepared\"")
                        .contains("\"branch\":\"2\",\"participant\":\"hotel\",\"vote\":\"read-only\"");
            }
        }

        private Mono<String> web(String text) {
            return travel.bean(WebClient.class)
                    .post()
                    .uri(hotel.url("/write/" + text))
                    .retrieve()
                    .bodyToMono(String.class);
        }

        private void jdk(String text) throws IOException, InterruptedException {
            HttpClient client = new PropagatingHttpClient(HttpClient.newHttpClient(), travel.bean(OutgoingCalls.class));
            client.send(
                    HttpRequest.newBuilder(URI.create(hotel.url("/write/" + text)))
                            .POST(HttpRequest.BodyPublishers.noBody())
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
        }

        private void apache(String text) throws IOException {
            try (CloseableHttpClient client = travel.bean(HttpComponentsPropagation.class)
                    .addTo(HttpClients.custom())
                    .build()) {
                client.execute(new HttpPost(hotel.url("/write/" + text)), response -> null);
            }
        }
    }

    /** The caller lists 127.0.0.1, so the same hotel is unlisted under the name localhost. */
    @Nested
    @Tag("slow")
    class UnlistedHost {

        private String unlisted(String path) {
            return "http://localhost:" + hotel.port() + path;
        }

        /** Sends a GET, because the caller would not send a POST there. */
        private void call(String url) {
            http.get().uri(url).retrieve().toBodilessEntity();
        }

        private void assertAborts(Journeys.Work call) {
            assertThatThrownBy(() -> journeys.run(() -> {
                        notes.write("trip");
                        assertThatThrownBy(call::run).isInstanceOf(BranchRefusedException.class);
                    }))
                    .isInstanceOf(GlobalTransactionAbortedException.class)
                    .hasMessageContainingAll(
                            "unlisted-host",
                            "'localhost'",
                            "concordat.propagation.hosts",
                            "concordat.propagation.excluded-hosts",
                            "gives up atomicity");
            assertThat(coordinator.decisions())
                    .singleElement()
                    .satisfies(request -> assertThat(request.path()).endsWith("/abort"));
            assertThat(hotel.notes()).isEmpty();
            assertThat(hotel.unfinished()).isEmpty();
            assertThat(travel.notes()).isEmpty();
        }

        @ParameterizedTest
        @ValueSource(
                strings = {
                    "/write/a",
                    "/auto-commit/a",
                    "/new-transaction/a",
                    "/swallow/a",
                    "/callable/a",
                    "/background/future",
                    "/stream/a",
                    "/background/async-context",
                    "/never-completed",
                    "/caught/flushed",
                    "/caught/redirect",
                    "/caught/error",
                    "/background/executor",
                    "/background/thread",
                    "/read-write-by-sql",
                    "/global/write",
                    "/cached/a"
                })
        @Tag("slow")
        void writeIsRejectedAndAbortsTheCallerEvenIfCaught(String path) {
            assertAborts(() -> call(unlisted(path)));
        }

        @ParameterizedTest
        @ValueSource(strings = {"template", "web-client", "feign", "jdk", "apache"})
        void everyClientSendsTheMarker(String client) {
            URI url = URI.create(unlisted("/write/a"));
            assertAborts(() -> {
                switch (client) {
                    case "template" -> travel.bean(RestTemplate.class).getForEntity(url, String.class);
                    case "web-client" ->
                        travel.bean(WebClient.class)
                                .get()
                                .uri(url)
                                .retrieve()
                                .toBodilessEntity()
                                .block();
                    case "feign" -> travel.bean(HotelFeign.class).writeAt(URI.create(unlisted("")), "a");
                    case "jdk" ->
                        new PropagatingHttpClient(HttpClient.newHttpClient(), travel.bean(OutgoingCalls.class))
                                .send(HttpRequest.newBuilder(url).build(), HttpResponse.BodyHandlers.discarding());

                    default -> {
                        try (CloseableHttpClient apache = travel.bean(HttpComponentsPropagation.class)
                                .addTo(HttpClients.custom())
                                .build()) {
                            apache.execute(new HttpGet(url), response -> null);
                        }
                    }
                }
            });
        }

        @Test
        void callerSendsNoPost() {
            assertThatThrownBy(() -> journeys.run(() ->
                            http.post().uri(unlisted("/opted-out")).retrieve().toBodilessEntity()))
                    .isInstanceOf(BranchRefusedException.class)
                    .hasMessageContaining("is not called");
            assertThat(hotel.notes()).isEmpty();
        }

        @Test
        void markerIsForwardedAndTheRejectionComesBack() {
            assertAborts(() -> call(unlisted("/forward?to=" + travel.url("/write/a"))));
        }

        @Test
        void rejectionBelowAnEnlistedCallAbortsTheInitiator() {
            assertAborts(() -> call(travel.url("/forward?to=" + unlisted("/write/a"))));
        }

        @Test
        void uncaughtRejectionNamesTheHostAndBothProperties() {
            assertThatThrownBy(() -> journeys.run(() -> call(unlisted("/write/a"))))
                    .isInstanceOf(BranchRefusedException.class)
                    .hasMessageContainingAll(
                            "'localhost'", "concordat.propagation.hosts", "concordat.propagation.excluded-hosts");
        }

        @Test
        void asyncHandlerWithoutTheContextAbortsTheCaller() {
            assertThatThrownBy(() -> journeys.run(() -> call(unlisted("/complete-elsewhere"))))
                    .isInstanceOf(BranchRefusedException.class)
                    .hasMessageContaining("without the transaction context");
        }

        @Test
        void readsAreServedAndLeaveTheConnectionsWritable() throws Exception {
            journeys.run(() -> {
                notes.write("trip");
                for (String path : List.of(
                        "/read",
                        "/global/read",
                        "/callable-read",
                        "/future-read",
                        "/forward?to=" + travel.url("/read"))) {
                    call(unlisted(path));
                }
                assertThatThrownBy(() -> call(unlisted("/no-such-path")))
                        .isInstanceOf(HttpClientErrorException.NotFound.class);
            });
            call(unlisted("/write/later"));
            call(unlisted("/auto-commit/latest"));

            assertThat(committed()).doesNotContain("hotel");
            assertThat(hotel.notes()).containsExactly("later", "latest");
        }

        @Test
        void calleeMayOptOutExplicitly() throws Exception {
            journeys.run(() -> call(unlisted("/opted-out")));

            assertThat(hotel.notes()).containsExactly("audit");
        }

        @Test
        void markerReplacesACopiedTransactionHeader() throws Exception {
            journeys.run(() -> assertThat(http.get()
                            .uri(unlisted("/headers"))
                            .header("Concordat-Transaction", "copied")
                            .retrieve()
                            .body(String.class))
                    .matches("(?i)\\[Concordat-Read-Only: \\?1;timeout=\\d+]"));
        }

        @Test
        void calleeSendsNoReceivedHeaderAfterItsRequest() throws Exception {
            HttpHeaders received = new HttpHeaders();
            RestClient watched = http.mutate()
                    .requestInterceptor((request, body, execution) -> {
                        request.getHeaders().forEach((name, values) -> {
                            if (name.startsWith("Concordat")) {
                                received.put(name, values);
                            }
                        });
                        return execution.execute(request, body);
                    })
                    .build();
            journeys.run(() -> Stream.of(hotel.url("/read"), unlisted("/read"))
                    .forEach(url -> watched.get().uri(url).retrieve().toBodilessEntity()));

            String arrived = hotel.bean(RestClient.class)
                    .post()
                    .uri(travel.url("/headers"))
                    .headers(headers -> headers.addAll(received))
                    .retrieve()
                    .body(String.class);

            assertThat(received.size()).isEqualTo(2);
            assertThat(arrived).isEqualTo("[]");
        }

        @Test
        void excludedUrlGetsNoHeader() throws Exception {

            List<String> sent = new ArrayList<>();
            RestClient watched = http.mutate()
                    .requestInterceptor((request, body, execution) -> {
                        sent.addAll(request.getHeaders().headerNames());
                        return execution.execute(request, body);
                    })
                    .build();

            journeys.run(() -> watched.post().uri(unlisted("/idle")).retrieve().toBodilessEntity());

            assertThat(sent).isNotEmpty().noneMatch(name -> name.startsWith("Concordat"));
        }
    }

    /** A conversation would have one branch for all these calls. */
    @Test
    void readOnlyCallsDoNotCountTowardTheBranchLimit() throws Exception {
        journeys.runWithEarlyPrepare(() -> {
            for (int i = 0; i < 70; i++) {
                callHotel("/read");
            }
            callHotel("/write/room");
        });

        // The write has a listener, and so a marker.
        assertThat(committed())
                .containsOnlyOnce("prepared")
                .containsOnlyOnce("read-only")
                .contains("\"branch\":\"71\"", "\"branch\":\"71.000");
    }

    @Test
    void callDepthLimitIsReportedToTheInitiator() {
        assertThatThrownBy(() -> journeys.run(() -> UnlistedController.ignoringFailure(() -> callHotel("/recurse"))))
                .isInstanceOf(GlobalTransactionAbortedException.class)
                .hasMessageContainingAll("too-large", "call depth", "16 levels");
    }

    @Test
    void filterMayReuseACachingResponseWrapper() throws Exception {
        journeys.run(() -> {
            var response = http.post().uri(hotel.url("/cached/room")).retrieve().toEntity(String.class);
            assertThat(response.getBody()).isEqualTo("done");
            assertThat(response.getHeaders().getFirst("Logged-Bytes")).isEqualTo("4");
        });

        assertHotelCommits("room");
    }

    private void assertHotelCommits(String... texts) {
        assertThat(committed()).contains("\"participant\":\"hotel\"");
        assertThat(hotel.commitPrepared()).containsExactlyInAnyOrder(texts);
    }

    private void assertPreparedVotes(int count) {
        assertThat(committed().split("\"participant\":\"hotel\",\"vote\":\"prepared\"", -1))
                .hasSize(count + 1);
    }

    private String committed() {
        assertThat(coordinator.decisions()).hasSize(1);
        StubCoordinator.Request request = coordinator.decisions().get(0);
        assertThat(request.path()).endsWith("/commit");
        return request.body();
    }

    private void callHotel(String path) {
        http.post().uri(hotel.url(path)).retrieve().toBodilessEntity();
    }
}
