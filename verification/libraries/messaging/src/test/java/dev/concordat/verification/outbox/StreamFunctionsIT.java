package dev.concordat.verification.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.stream.function.StreamBridge;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.messaging.Message;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.messaging.support.MessageBuilder;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/** Tests the outputs of Spring Cloud Stream's functions on Kafka, when they emit in tasks without a context. */
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StreamFunctionsIT {

    private static final String STREAM = "--spring.cloud.stream.";

    private final Database database = Shop.migrate(PostgresServer.shared().createDatabase());
    private final String emitted = Kafka.newTopic();
    private final String whispered = Kafka.newTopic();
    private final String shouted = Kafka.newTopic();

    @AutoClose
    private final ExecutorService pool = Executors.newSingleThreadExecutor();

    @AutoClose
    private final InMemoryCoordinator coordinator = new InMemoryCoordinator("concordat");

    @AutoClose
    private final ConfigurableApplicationContext service = new SpringApplicationBuilder(Shop.class, Functions.class)
            .run(
                    "--spring.cloud.function.definition=events;shout;strip",
                    STREAM + "default-binder=kafka",
                    STREAM + "default.group=shop",
                    STREAM + "kafka.binder.brokers=" + Kafka.BROKER.getBrokersAsString(),
                    STREAM + "kafka.binder.required-acks=all",
                    STREAM + "kafka.binder.producer-properties.value.serializer=" + ByteArraySerializer.class.getName(),
                    STREAM + "bindings.events-out-0.destination=" + emitted,
                    STREAM + "bindings.shout-in-0.destination=" + whispered,
                    STREAM + "bindings.shout-out-0.destination=" + shouted,
                    STREAM + "bindings.strip-in-0.destination=" + Kafka.newTopic(),
                    STREAM + "bindings.strip-out-0.destination=" + Kafka.newTopic(),
                    // A polled consumer has a binding, but no function.
                    STREAM + "pollable-source=polled",
                    STREAM + "bindings.polled-in-0.destination=" + Kafka.newTopic(),
                    "--spring.autoconfigure.exclude=" + Shop.JPA,
                    "--spring.main.web-application-type=none",
                    "--spring.datasource.url=" + database.url(),
                    "--spring.datasource.username=" + database.user(),
                    "--spring.datasource.password=" + database.password(),
                    "--concordat.coordinator.urls=" + coordinator.url());

    static class Functions {

        private final Sinks.Many<Message<String>> sink = Sinks.many().unicast().onBackpressureBuffer();
        private final Sinks.Many<String> results = Sinks.many().unicast().onBackpressureBuffer();

        @Bean
        Supplier<Flux<Message<String>>> events() {
            return sink::asFlux;
        }

        @Bean
        Function<Flux<String>, Flux<String>> shout() {
            return texts -> texts.mergeWith(results.asFlux()).map(text -> text.toUpperCase(Locale.ROOT));
        }

        @Bean
        Function<String, String> strip() {
            return String::strip;
        }
    }

    @Test
    void supplierSendsWhatATaskEmitsAndNothingOfAnAbortedTransaction() throws Exception {
        Shop.Work work = service.getBean(Shop.Work.class);

        pool.submit(() -> emit(new GenericMessage<>("task"))).get();
        assertThatThrownBy(() -> work.both(() -> {
                    emit(new GenericMessage<>("aborted"));
                    throw new IllegalStateException("out of stock");
                }))
                .hasMessage("out of stock");
        work.both(() -> emit(new GenericMessage<>("committed")));

        assertThat(await(emitted, 2)).containsExactly("task", "committed");
    }

    @Test
    void supplierSendsWhatATaskEmitsForAnotherDestination() throws Exception {
        String other = Kafka.newTopic();

        pool.submit(() -> emit(routed("routed", other))).get();

        assertThat(await(other, 1)).containsExactly("routed");
    }

    @Test
    void supplierSendsWhatAWrappedTaskEmitsOnlyIfItsTransactionCommits() {
        Shop.Work work = service.getBean(Shop.Work.class);
        String other = Kafka.newTopic();

        assertThatThrownBy(() -> work.both(() -> {
                    emitInWrappedTask(routed("aborted", other));
                    throw new IllegalStateException("out of stock");
                }))
                .hasMessage("out of stock");
        work.both(() -> emitInWrappedTask(routed("committed", other)));

        assertThat(await(other, 1)).containsExactly("committed");
    }

    @Test
    void functionSendsWhatATaskEmits() throws Exception {
        service.getBean(StreamBridge.class).send(whispered, "one");
        await(shouted, 1);

        pool.submit(() -> service.getBean(Functions.class)
                        .results
                        .tryEmitNext("two")
                        .orThrow())
                .get();

        assertThat(await(shouted, 2)).containsExactly("ONE", "TWO");
    }

    @Test
    void warnsIfAGlobalTransactionMayHaveSubmittedTheTask(CapturedOutput output) {
        String other = Kafka.newTopic();
        Runnable task = () -> emit(routed("routed", other));
        CompletableFuture.runAsync(() -> {}, pool).join();

        service.getBean(Shop.Work.class)
                .both(() -> CompletableFuture.runAsync(task, pool).join());

        assertThat(await(other, 1)).containsExactly("routed");
        assertThat(output).contains("its work is not atomic", "work=a message of a reactive function");
    }

    @Test
    void taskCannotSendToTheBindingOfAnImperativeFunction() {
        StreamBridge bridge = service.getBean(StreamBridge.class);

        assertThatThrownBy(pool.submit(() -> bridge.send("strip-out-0", "direct"))::get)
                .hasStackTraceContaining("Rejected a message at");
    }

    private static Message<String> routed(String payload, String destination) {
        return MessageBuilder.withPayload(payload)
                .setHeader("spring.cloud.stream.sendto.destination", destination)
                .build();
    }

    private void emitInWrappedTask(Message<String> message) {
        CompletableFuture.runAsync(GlobalTransactionContext.wrap(() -> emit(message)), pool)
                .join();
    }

    private void emit(Message<String> message) {
        service.getBean(Functions.class).sink.tryEmitNext(message).orThrow();
    }

    private static List<String> await(String topic, int count) {
        return BrokerCases.eventually().until(() -> Kafka.values(topic), values -> values.size() >= count);
    }
}
