package dev.concordat.verification.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;

import dev.concordat.outbox.internal.stream.StreamBindings;
import dev.concordat.outbox.internal.stream.StreamCapture;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.cloud.stream.binder.Binder;
import org.springframework.cloud.stream.binding.BindingService;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.support.ExecutorSubscribableChannel;
import org.springframework.messaging.support.GenericMessage;

/** Tests the bindings of a binder that the outbox does not support, and that consumes on a JDK pool. */
class StreamBindingsTest {

    private final ExecutorSubscribableChannel input = new ExecutorSubscribableChannel();
    private final ExecutorSubscribableChannel output = new ExecutorSubscribableChannel();
    private final List<Object> sent = new ArrayList<>();

    @AutoClose
    private final ExecutorService pool = Executors.newSingleThreadExecutor();

    @BeforeEach
    void bind() {
        StreamBindings bindings = new StreamBindings(new DefaultListableBeanFactory());
        BindingService service =
                (BindingService) bindings.postProcessAfterInitialization(mock(BindingService.class), "bindings");
        try (GenericApplicationContext binder = new GenericApplicationContext()) {
            binder.registerBean(Binder.class, () -> mock(Binder.class));
            binder.refresh();
            new StreamCapture(binder, bindings).afterBinderContextInitialized("other", binder);
        }
        service.bindConsumer(input, "in");
        service.bindProducer(output, "out");
        output.subscribe(message -> sent.add(message.getPayload()));
    }

    @Test
    void functionSendsItsOutput() throws Exception {
        input.subscribe(output::send);

        sendOnPool(input, "result");

        assertThat(sent).containsExactly("result");
    }

    @Test
    void taskIsRejectedAlsoAfterAFunctionHasFailedOnItsThread() {
        input.subscribe(_ -> {
            throw new IllegalStateException("out of stock");
        });
        assertThatThrownBy(() -> sendOnPool(input, "order")).hasRootCauseMessage("out of stock");

        assertThatThrownBy(() -> sendOnPool(output, "direct")).hasStackTraceContaining("Rejected a message at");
        assertThat(sent).isEmpty();
    }

    private void sendOnPool(MessageChannel channel, String text) throws InterruptedException, ExecutionException {
        pool.submit(() -> channel.send(new GenericMessage<>(text))).get();
    }
}
