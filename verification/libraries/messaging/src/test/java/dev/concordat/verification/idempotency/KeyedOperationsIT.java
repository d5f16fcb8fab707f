package dev.concordat.verification.idempotency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.verifyNoInteractions;

import com.rabbitmq.client.Channel;
import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.test.ConcordatTester;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.Consumer;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.kafka.support.Acknowledgment;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/** Which calls share a key, which leave it free, and which acknowledge too early. */
class KeyedOperationsIT extends KeyedShop {

    private final GlobalTransactionOptions once = GlobalTransactionOptions.DEFAULTS.withIdempotencyKey(key);

    @Autowired
    private GlobalTransactionTemplate template;

    @Autowired
    private Notifier email;

    @Autowired
    private Notifier sms;

    @Test
    void beansOfOneClassShareKeysOnlyByName() {
        email.unnamed(key, runs::incrementAndGet);
        email.unnamed(key, runs::incrementAndGet);
        email.named(key, runs::incrementAndGet);
        sms.named(key, runs::incrementAndGet);

        assertThatIllegalStateException()
                .isThrownBy(() -> sms.unnamed(key, runs::incrementAndGet))
                .withMessageContainingAll("'email'", "'sms'", "its own name");
        assertThat(runs).hasValue(2);
    }

    @Test
    void lambdaBeansShareNoKey(@Autowired Handler shipping, @Autowired Handler billing) {
        assertThat(shipping.handle(key)).isEqualTo(shipping.handle(key));

        assertThatIllegalStateException().isThrownBy(() -> billing.handle(key)).withMessageContaining("its own name");
    }

    private int ship() {
        return template.execute(once, transaction -> runs.incrementAndGet());
    }

    private int bill() {
        return template.execute(once, transaction -> runs.incrementAndGet());
    }

    private void replaceInResult(String text, String replacement) {
        jdbc.update(
                "update concordat_idempotency set result = replace(result, ?, ?) where idempotency_key = ?",
                text,
                replacement,
                key);
    }

    @Test
    void unnamedTemplateCallsShareNoKeyInOneProcessOrInTwo() {
        assertThat(ship()).isEqualTo(ship());
        assertThatIllegalStateException().isThrownBy(this::bill).withMessageContainingAll(".ship", ".bill", "withName");

        replaceInResult("\"process\":\"", "\"process\":\"another");
        assertThat(ship()).isOne();
        assertThatIllegalStateException().isThrownBy(this::bill);
    }

    @Test
    void deploymentMayRenameABeanOrTheCallerOfTheTemplate() {
        ship();
        email.unnamed(key, runs::incrementAndGet);
        replaceInResult("\"process\":\"", "\"process\":\"another");
        replaceInResult("\"ship\"", "\"dispatch\"");
        replaceInResult("\"email\"", "\"mail\"");

        email.unnamed(key, runs::incrementAndGet);
        assertThat(ship()).isOne();
        assertThat(runs).hasValue(2);
    }

    private void assertFree() {
        assertThat(jdbc.queryForList("select result from concordat_idempotency where idempotency_key = ?", key))
                .isEmpty();
    }

    @Test
    void failureWithoutWorkLeavesTheKeyFree() throws Exception {
        MockHttpServletResponse response = new MockHttpServletResponse();
        RequestContextHolder.setRequestAttributes(new ServletRequestAttributes(new MockHttpServletRequest(), response));
        List<Callable<?>> failures = List.of(
                () -> ResponseEntity.status(503).build(),
                () -> ResponseEntity.status(409).body(jdbc.queryForList("select 1 from wallet limit 0")),
                () -> ProblemDetail.forStatus(429),
                () -> {
                    response.sendError(503);
                    return "error";
                });
        for (Callable<?> failure : failures) {
            assertThat(calls.respond(key, null, failure)).isNotNull();
            assertFree();
        }
        for (Exception thrown : List.of(new IOException(), new IllegalArgumentException())) {
            assertThatThrownBy(() -> calls.respond(key, null, () -> {
                        throw thrown;
                    }))
                    .isSameAs(thrown);
            assertFree();
        }
        assertThat(calls.later(key, () -> CompletableFuture.failedFuture(new IOException())))
                .isCompletedExceptionally();
        assertThat(calls.later(
                        key,
                        () -> CompletableFuture.completedFuture(
                                ResponseEntity.status(503).build())))
                .isCompleted();
        assertFree();
    }

    @Test
    void errorResponseAfterAWriteUsesUpTheKey() {
        for (int call = 0; call < 2; call++) {
            assertThat(calls.withKey(key, null, () -> {
                        entities.persist(new Wallet());
                        return ResponseEntity.status(503).body(runs.incrementAndGet());
                    }))
                    .isEqualTo(ResponseEntity.status(503).body(1));
        }
    }

    private <T> void assertRefused(T source, Listener<T> listener, String method) {
        assertThatIllegalStateException()
                .isThrownBy(() -> calls.listen(key, source, listener))
                .withMessageContaining(method + " cannot be called");
    }

    @Test
    void listenerCannotAcknowledgeBeforeTheCommit() throws Exception {
        TextMessage message = mock();
        Session session = mock();
        Consumer<?, ?> consumer = mock();
        Channel channel = mock();

        assertRefused(message, TextMessage::acknowledge, "Message.acknowledge");
        assertRefused(session, Session::commit, "Session.commit");
        assertRefused(consumer, Consumer::commitSync, "Consumer.commitSync");
        assertRefused(consumer, Consumer::commitAsync, "Consumer.commitAsync");
        this.<Message<String>>assertRefused(
                new GenericMessage<>("paid", Map.of("consumer", consumer)),
                source -> Objects.requireNonNull(source.getHeaders().get("consumer", Consumer.class))
                        .commitSync(),
                "Consumer.commitSync");
        this.<Map<String, Object>>assertRefused(
                new MessageHeaders(Map.of("channel", channel)),
                headers -> ((Channel) Objects.requireNonNull(headers.get("channel"))).basicAck(1, false),
                "Channel.basicAck");

        verify(message, never()).acknowledge();
        verifyNoInteractions(session, consumer, channel);
    }

    @Test
    void acknowledgmentInAHeaderFollowsTheCommit(@Autowired ConcordatTester concordat) throws Exception {
        AtomicInteger acknowledged = new AtomicInteger();
        Acknowledgment ack = acknowledged::incrementAndGet;
        Message<String> message = new GenericMessage<>("paid", Map.of("ack", ack));
        Listener<Message<String>> listener =
                source -> Objects.requireNonNull(source.getHeaders().get("ack", Acknowledgment.class))
                        .acknowledge();
        concordat.abortNextCommit();

        assertThatThrownBy(() -> calls.listen(key, message, listener))
                .isInstanceOf(GlobalTransactionAbortedException.class);
        assertThat(acknowledged).hasValue(0);
        calls.listen(key, message, listener);
        calls.listen(key, message, listener);
        assertThat(acknowledged).hasValue(2);
    }
}
