package dev.concordat.verification.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.verifyNoInteractions;
import static org.mockito.Mockito.when;

import dev.concordat.participant.StrayThreadException;
import dev.concordat.test.ConcordatTest;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.amqp.client.AmqpClient;
import org.springframework.amqp.client.AmqpConnectionFactory;
import org.springframework.amqp.core.Message;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

/** Tests the AMQP 1.0 client that Spring Boot configures, whose messages the outbox cannot store. */
@SpringBootTest(properties = "spring.autoconfigure.exclude=" + Shop.JPA)
@ConcordatTest(stubbedBrokers = true)
@DirtiesContext
@Tag("slow")
class AmqpClientIT {

    private static final Database DATABASE = PostgresServer.shared().createDatabase();

    @MockitoBean
    private AmqpConnectionFactory broker;

    @Autowired
    private AmqpClient amqp;

    @Autowired
    private Shop.Work work;

    @DynamicPropertySource
    static void database(DynamicPropertyRegistry registry) {
        Shop.use(DATABASE, registry);
    }

    @Test
    void sendsInAGlobalTransactionAreRejected() {
        AmqpClient.SendSpec orders = amqp.to("orders");
        List<Runnable> sends = List.of(
                () -> orders.body("placed").header("tenant", "a").send().join(),
                () -> orders.message(new Message(new byte[1])).send().join(),
                () -> amqp.to("orders").body("placed").send().join(),
                () -> amqp.sendToDefault(new Message(new byte[1])).join(),
                () -> amqp.send(org.apache.qpid.protonj2.client.Message.create("placed"))
                        .join());

        assertThat(sends)
                .allSatisfy(send -> assertThatThrownBy(() -> work.global(send))
                        .hasMessageContainingAll("'amqpClient'", "would bypass the outbox"));
        verifyNoInteractions(broker);
    }

    @Test
    void rejectionNamesTheMethodAndItsCaller() {
        assertThatThrownBy(() -> work.global(
                        () -> amqp.to("orders").body("placed").send().join()))
                .hasMessageContaining("send on 'amqpClient' at " + getClass().getName())
                .hasMessageNotContaining("Proxy");
    }

    @Test
    void sendsOnThreadsWithoutTheContextAreRejected() {
        Runnable send = () -> amqp.to("orders").body("placed").send().join();

        assertThatThrownBy(
                        () -> work.global(() -> CompletableFuture.runAsync(send).join()))
                .hasMessageContaining("Rejected a message at");
        assertThatThrownBy(() -> work.global(() -> CompletableFuture.runAsync(send, task -> new Thread(task).start())
                        .join()))
                .hasRootCauseInstanceOf(StrayThreadException.class);
        verifyNoInteractions(broker);
    }

    @Test
    void sendOutsideAGlobalTransactionReachesTheBroker() {
        when(broker.getConnection()).thenThrow(new IllegalStateException("the broker is down"));

        assertThatThrownBy(() -> amqp.to("orders").body("placed").send().join())
                .hasStackTraceContaining("the broker is down");
        verify(broker).getConnection();
    }
}
