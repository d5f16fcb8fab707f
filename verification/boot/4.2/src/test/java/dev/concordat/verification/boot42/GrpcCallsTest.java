package dev.concordat.verification.boot42;

import static dev.concordat.verification.boot42.Stock.call;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.internal.adapter.grpc.ChannelBeanPostProcessor;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.CallBranches;
import dev.concordat.participant.internal.transaction.branch.CompletionIntent;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ScopePolicy;
import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.participant.internal.transaction.context.TransactionRules;
import dev.concordat.participant.internal.transaction.incoming.HolderLocator;
import dev.concordat.participant.internal.transaction.incoming.IncomingCalls;
import dev.concordat.participant.propagation.GrpcClientPropagation;
import dev.concordat.participant.propagation.GrpcServerPropagation;
import dev.concordat.participant.propagation.OutgoingCalls;
import dev.concordat.participant.propagation.PropagationHosts;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.TransactionId;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ClientStreamTracer;
import io.grpc.ClientStreamTracer.StreamInfo;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what a caller records for gRPC calls to handlers that vote without a database. */
class GrpcCallsTest {

    private static final ParticipantName STOCK = new ParticipantName("stock");

    private final BranchRegistry registry = BranchRegistry.ofInitiator(new ParticipantName("shop"), false);
    private final OutgoingCalls calls = new OutgoingCalls(new PropagationHosts(List.of("localhost"), List.of()));
    private final GrpcClientPropagation propagation = new GrpcClientPropagation(calls);
    private final List<Runnable> cleanup = new ArrayList<>();
    private final BranchScope.Binding binding = new BranchScope(
                    TransactionId.of(1, new byte[TransactionId.RANDOM_BYTES]),
                    registry,
                    Duration.ofMinutes(1),
                    System::nanoTime,
                    new TransactionRules(true, PrepareMode.ON_REQUEST),
                    OwningCluster.STANDARD)
            .bind();

    @AfterEach
    void stop() {
        binding.close();
        cleanup.forEach(Runnable::run);
    }

    @ParameterizedTest
    @ValueSource(ints = {16, 100})
    void aConversationFindsItsInstanceBehindARandomBalancer(int count) throws IOException {
        List<Channel> instances = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            instances.add(serve(participant("i-" + i, "i-0"), GrpcCallsTest::write));
        }
        Random random = new Random(1);
        Channel balanced = below(instances.get(0), new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                return instances.get(random.nextInt(count)).newCall(method, options);
            }
        });

        for (int i = 0; i < 20; i++) {
            assertThat(call(balanced, "")).isEqualTo("written");
        }

        assertCommits();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aServerWithSecretsAcceptsOnlySignedCalls(boolean streams) throws IOException {
        ScopePolicy signing = ScopePolicy.signing(new Signatures(List.of("secret"), false, InstantSource.system()));
        IncomingCalls incoming =
                SingleInstance.calls(STOCK, "alone", SingleInstance.calls(STOCK).holderLocator(), signing);
        Channel channel = below(serve(
                server -> server.intercept(new GrpcServerPropagation(() -> Optional.of(incoming))),
                (request, response) -> Stock.respond(response, "read")));
        Supplier<String> read = () -> streams
                ? ClientCalls.blockingServerStreamingCall(channel, Stock.STREAM, CallOptions.DEFAULT, "")
                        .next()
                : call(channel, "");
        BranchScope scope = BranchScope.current().orElseThrow();

        scope.setPolicy(signing, false);
        assertThat(read.get()).isEqualTo("read");

        scope.setPolicy(ScopePolicy.DEFAULT, false);
        assertThatThrownBy(read::get).hasMessageContaining("has no signature");
        assertAborts("invalid-signature");
    }

    @Test
    void aTransparentRetryDoesNotAbortAConversation() throws IOException {
        Channel refusingOnce = below(participant(), new ClientInterceptor() {
            // Reports the attempts as a channel does whose first stream is refused by GOAWAY.
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                ClientStreamTracer.Factory tracers =
                        options.getStreamTracerFactories().get(0);
                ClientStreamTracer refused =
                        tracers.newClientStreamTracer(StreamInfo.newBuilder().build(), new Metadata());
                refused.streamCreated(Attributes.EMPTY, new Metadata());
                refused.streamClosed(Status.UNAVAILABLE);
                return next.newCall(
                        method,
                        CallOptions.DEFAULT
                                .withStreamTracerFactory(new ClientStreamTracer.Factory() {
                                    @Override
                                    public ClientStreamTracer newClientStreamTracer(StreamInfo info, Metadata headers) {
                                        return tracers.newClientStreamTracer(
                                                info.toBuilder()
                                                        .setIsTransparentRetry(true)
                                                        .build(),
                                                headers);
                                    }
                                })
                                .withExecutor(options.getExecutor()));
            }
        });

        assertThat(call(refusingOnce, "")).isEqualTo("written");

        assertCommits();
    }

    @Test
    void anOuterInterceptorThatRejectsTheResponseAborts() throws IOException {
        Channel rejecting = ClientInterceptors.intercept(participant(), propagation, new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                    @Override
                    public void start(Listener<R> listener, Metadata headers) {
                        super.start(
                                new SimpleForwardingClientCallListener<>(listener) {
                                    @Override
                                    public void onMessage(R message) {
                                        throw new IllegalStateException("bad signature");
                                    }
                                },
                                headers);
                    }
                };
            }
        });

        assertThatThrownBy(() -> call(rejecting, "")).isInstanceOf(StatusRuntimeException.class);

        assertAborts("lost-call");
    }

    @ParameterizedTest
    @CsvSource({"REPLACES_STATUS, false", "REPLACES_STATUS, true", "DROPS_MESSAGE, false"})
    void aFailureThatAnOuterInterceptorReportsAborts(OuterInterceptor interceptor, boolean async) throws IOException {
        Channel channel = ClientInterceptors.intercept(below(participant()), interceptor, OuterInterceptor.FORWARDS);

        assertThatThrownBy(() -> assertThat(async ? callAsync(channel) : call(channel, ""))
                        .isNotNull())
                .hasMessageContaining("INTERNAL");
        assertAborts("lost-call");
    }

    @Test
    void anOuterInterceptorThatRepeatsAWriteAborts() throws IOException {
        call(ClientInterceptors.intercept(below(participant()), OuterInterceptor.REPEATS), "");

        assertAborts("lost-call");
    }

    @Test
    void aFurtherCallOfAnInnerInterceptorAfterAWriteAborts() throws IOException {
        call(below(participant(), OuterInterceptor.REPEATS), "");

        assertAborts("lost-call");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anInterceptorThatHidesAnUndoneWriteAborts(boolean outer) throws IOException {
        BranchScope.current().orElseThrow().setPolicy(ScopePolicy.DEFAULT, false);
        Channel failing = serve(participant("i-0", "i-0"), (request, response) -> {
            write(request, response);
            throw new IllegalStateException("planned");
        });

        call(
                outer
                        ? ClientInterceptors.intercept(below(failing), OuterInterceptor.HIDES_ERROR)
                        : below(failing, OuterInterceptor.HIDES_ERROR),
                "");

        assertAborts("undone-call");
    }

    @Test
    void anOuterInterceptorMayRepeatAFailedCall() throws IOException {
        AtomicBoolean first = new AtomicBoolean(true);
        Channel failingOnce = below(serve(participant("i-0", "i-0"), (request, response) -> {
            if (first.getAndSet(false)) {
                response.onError(Status.ABORTED.asException());
            } else {
                write(request, response);
            }
        }));

        assertThat(call(ClientInterceptors.intercept(failingOnce, OuterInterceptor.REPEATS), ""))
                .isEqualTo("written");
        assertCommits();
    }

    @Test
    void callsThroughAnOuterInterceptorCommit() throws Exception {
        Channel channel = ClientInterceptors.intercept(below(participant()), OuterInterceptor.FORWARDS);

        assertThat(List.of(call(channel, ""), call(channel, ""), callAsync(channel)))
                .containsOnly("written");
        assertThat(registry.rollbackCause()).isEmpty();
    }

    @Test
    void aResponseThatCannotBeParsedLeavesNothingToCommit() throws IOException {
        MethodDescriptor<String, String> unparsable = Stock.ADD.toBuilder()
                .setResponseMarshaller(new MethodDescriptor.Marshaller<>() {
                    @Override
                    public InputStream stream(String value) {
                        return InputStream.nullInputStream();
                    }

                    @Override
                    public String parse(InputStream stream) {
                        throw new IllegalArgumentException("garbled");
                    }
                })
                .build();
        Channel channel = below(participant());

        assertThatThrownBy(() -> ClientCalls.blockingUnaryCall(channel, unparsable, CallOptions.DEFAULT, ""))
                .hasRootCauseMessage("garbled");
        assertThat(registry.sealForCompletion()).isNotInstanceOf(CompletionIntent.Commit.class);
    }

    private static String callAsync(Channel channel) throws Exception {
        CompletableFuture<String> result = new CompletableFuture<>();
        ClientCalls.asyncUnaryCall(channel.newCall(Stock.ADD, CallOptions.DEFAULT), "", new StreamObserver<String>() {
            private String value = "";

            @Override
            public void onNext(String message) {
                value = message;
            }

            @Override
            public void onError(Throwable failure) {
                result.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {
                result.complete(value);
            }
        });
        return result.get();
    }

    @ParameterizedTest
    @ValueSource(strings = {"write", "read"})
    void aCallBehindAFacadeAborts(String request) throws IOException {
        call(facade(participant()), request);

        assertAborts("no-participant");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void abortsAtAServerWithoutTheStarter(boolean streaming) throws IOException {

        Channel plain = below(serve(server -> {}, (request, response) -> Stock.respond(response, "plain")));

        Throwable unused = catchThrowable(() -> (streaming ? stream(plain) : call(plain, "")).length());

        assertAborts("no-participant");
    }

    @Test
    void allowsAParticipantsCallsAndStreams() throws IOException {

        Channel channel = below(participant());

        assertThat(List.of(call(channel, ""), stream(channel))).containsExactly("written", "read");

        assertCommits();
    }

    @Test
    void rejectsSendingOnAnyEarlierStream() throws IOException {

        Channel plain = below(serve(server -> {}, (request, response) -> {}));
        List<ClientCall<String, String>> earlier = new ArrayList<>();
        GlobalTransactionContext.outside(() -> {
                    earlier.add(plain.newCall(Stock.CHAT, CallOptions.DEFAULT));
                    earlier.get(0).start(new ClientCall.Listener<>() {}, new Metadata());
                })
                .run();

        assertThatThrownBy(() -> earlier.get(0).sendMessage("item")).hasMessageContaining("opened outside");
    }

    @Test
    void rejectsACustomChannelBeanThatDoesNotPropagate() throws IOException {
        ChannelBeanPostProcessor beans = new ChannelBeanPostProcessor(() -> propagation);
        Channel plain = participant();
        Channel propagating = new Custom(below(plain));

        assertThat(beans.postProcessAfterInitialization(propagating, "stock")).isSameAs(propagating);
        assertThatThrownBy(() -> beans.postProcessAfterInitialization(new Custom(plain), "stock"))
                .hasMessageContaining("The bean 'stock' is rejected");
    }

    private static final class Custom extends Channel {

        private final Channel delegate;

        Custom(Channel delegate) {
            this.delegate = delegate;
        }

        @Override
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
            return delegate.newCall(method, options);
        }

        @Override
        public String authority() {
            return delegate.authority();
        }
    }

    private static String stream(Channel channel) {
        return ClientCalls.blockingServerStreamingCall(channel, Stock.STREAM, CallOptions.DEFAULT, "read")
                .next();
    }

    private static void write(String request, StreamObserver<String> response) {
        if (request.equals("read")) {
            Stock.respond(response, "read");
            return;
        }
        CallBranches nested = BranchScope.current().orElseThrow().branches().calls();
        nested.recordResponse(
                nested.open(), new BranchesHeader(List.of(BranchesHeader.Entry.held(new BranchId("1"), STOCK, "i-0"))));
        Stock.respond(response, "written");
    }

    /** Forwards the request's metadata, and of the response only the message or the error. */
    private Channel facade(Channel upstream) throws IOException {
        AtomicReference<Metadata> received = new AtomicReference<>(new Metadata());
        ServerInterceptor capturing = new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                received.set(headers);
                return next.startCall(call, headers);
            }
        };
        return below(serve(server -> server.intercept(capturing), (request, response) -> {
            try {
                Stock.respond(
                        response,
                        call(
                                ClientInterceptors.intercept(
                                        upstream, MetadataUtils.newAttachHeadersInterceptor(received.get())),
                                request));
            } catch (StatusRuntimeException e) {
                response.onError(e.getStatus().asException());
            }
        }));
    }

    private Channel participant() throws IOException {
        return serve(participant("i-0", "i-0"), GrpcCallsTest::write);
    }

    private static Consumer<InProcessServerBuilder> participant(String instance, String holder) {
        return server -> server.intercept(joining(instance, holder));
    }

    private static GrpcServerPropagation joining(String instance, String holder) {
        HolderLocator locator = new HolderLocator() {

            @Override
            public boolean isHeldLocally(TransactionId transaction) {
                return instance.equals(holder);
            }

            @Override
            public Optional<HolderLocator.Holder> findRemoteHolder(TransactionId transaction) {
                return Optional.of(new HolderLocator.Holder(holder, null));
            }
        };
        return new GrpcServerPropagation(() -> Optional.of(SingleInstance.calls(STOCK, instance, locator)));
    }

    private Channel serve(Consumer<InProcessServerBuilder> customizer, ServerCalls.UnaryMethod<String, String> handler)
            throws IOException {
        String name = InProcessServerBuilder.generateName();
        InProcessServerBuilder server = InProcessServerBuilder.forName(name)
                .addService(ServerServiceDefinition.builder("Stock")
                        .addMethod(Stock.ADD, ServerCalls.asyncUnaryCall(handler))
                        .addMethod(Stock.STREAM, ServerCalls.asyncServerStreamingCall(handler::invoke))
                        .build());
        customizer.accept(server);
        cleanup.add(server.build().start()::shutdownNow);
        ManagedChannel channel = InProcessChannelBuilder.forName(name).build();
        cleanup.add(channel::shutdownNow);
        return channel;
    }

    /** Adds the interceptors, and propagation above them. */
    private Channel below(Channel channel, ClientInterceptor... interceptors) {
        return ClientInterceptors.intercept(ClientInterceptors.intercept(channel, interceptors), propagation);
    }

    private void assertCommits() {
        assertThat(registry.sealForCompletion()).isInstanceOf(CompletionIntent.Commit.class);
    }

    private void assertAborts(String reason) {
        assertThat(registry.rollbackCause()).map(AbortCause::reason).hasValue(reason);
    }
}
