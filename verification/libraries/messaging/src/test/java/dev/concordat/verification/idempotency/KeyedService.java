package dev.concordat.verification.idempotency;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.propagation.BranchPropagationInterceptor;
import dev.concordat.participant.tcc.TccBranch;
import dev.concordat.verification.outbox.Shop;
import java.nio.file.Path;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.amqp.rabbit.annotation.Queue;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.boot.SpringApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Profile;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.backoff.FixedBackOff;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/**
 * The two services of {@link BlindRetriesIT}. A request to the sender writes in both and sends a message. The consumer's
 * listener writes in both again. No table has a unique key, so only idempotency keys prevent duplicates.
 * A saga does the work of a request in two calls, each with a key.
 */
@RestController
class KeyedService {

    private final Effects effects;
    private final Steps steps;
    private final KafkaTemplate<String, String> kafka;
    private final JmsTemplate jms;
    private final RabbitTemplate rabbit;

    KeyedService(
            Effects effects, Steps steps, KafkaTemplate<String, String> kafka, JmsTemplate jms, RabbitTemplate rabbit) {
        this.effects = effects;
        this.steps = steps;
        this.kafka = kafka;
        this.jms = jms;
        this.rabbit = rabbit;
    }

    static void main(String[] arguments) {
        SpringApplication.run(
                new Class<?>[] {Shop.class, KeyedService.class, Effects.class, Steps.class, Listeners.class},
                arguments);
    }

    @PostMapping("/orders/{plan}/{broker}")
    @GlobalTransactional(idempotencyKey = "#plan")
    @Transactional
    public String order(@PathVariable String plan, @PathVariable String broker) {
        effects.apply("request", plan);
        return send(plan, broker);
    }

    @PostMapping("/sagas/{plan}")
    @GlobalTransactional(idempotencyKey = "#plan", saga = true, timeout = "20s")
    public String begin(@PathVariable String plan) {
        steps.write(plan, transactionId());
        effects.callPeer("/steps/" + plan);
        return GlobalTransactionContext.current().orElseThrow().suspend().value();
    }

    @PostMapping("/sagas/{plan}/{broker}/{saga}")
    @GlobalTransactional(idempotencyKey = "#saga", resume = "#saga", timeout = "8s")
    @Transactional
    public String finish(@PathVariable String plan, @PathVariable String broker, @PathVariable String saga) {
        effects.injectFaults("request", plan);
        return send(plan, broker);
    }

    @PostMapping("/steps/{plan}")
    public void step(@PathVariable String plan) {
        steps.write(plan, transactionId());
    }

    private String send(String plan, String broker) {
        switch (broker) {
            case "kafka" -> kafka.sendDefault(plan, plan).join();
            case "jms" -> jms.convertAndSend("orders", plan);
            default -> rabbit.convertAndSend("orders", plan);
        }
        return transactionId();
    }

    private static String transactionId() {
        return GlobalTransactionContext.current().orElseThrow().id().value();
    }

    @PostMapping("/effects/{kind}/{plan}")
    @Transactional
    public void effect(@PathVariable String kind, @PathVariable String plan) {
        effects.write(kind, plan);
    }

    /** A fault that happens once, if the test has created its file. */
    enum Fault {
        THROW,
        KILL_IN_WORK,
        KILL_IN_PHASE_TWO;

        Path file(Path directory, String kind, String plan) {
            return directory.resolve(kind + "-" + plan + "-" + name());
        }
    }

    static class Effects {
        private final JdbcTemplate jdbc;
        private final RestClient peer;
        private final Path faults;

        Effects(JdbcTemplate jdbc, BranchPropagationInterceptor propagation, Environment environment) {
            this.jdbc = jdbc;
            this.peer = RestClient.builder()
                    .baseUrl(environment.getRequiredProperty("peer"))
                    .requestInterceptor(propagation)
                    .build();
            this.faults = Path.of(environment.getRequiredProperty("faults"));
        }

        void write(String kind, String plan) {
            jdbc.update("insert into effects values (?, ?, ?)", kind, plan, transactionId());
        }

        void apply(String kind, String plan) {
            write(kind, plan);
            callPeer("/effects/" + kind + "/" + plan);
            injectFaults(kind, plan);
        }

        void callPeer(String path) {
            peer.post().uri(path).retrieve().toBodilessEntity();
        }

        void injectFaults(String kind, String plan) {
            Predicate<Fault> due =
                    fault -> fault.file(faults, kind, plan).toFile().delete();
            if (due.test(Fault.THROW)) {
                throw new IllegalStateException("planned failure");
            }
            haltIf(due.test(Fault.KILL_IN_WORK));
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    haltIf(due.test(Fault.KILL_IN_PHASE_TWO));
                }
            });
        }

        private static void haltIf(boolean due) {
            if (due) {
                Runtime.getRuntime().halt(BlindRetriesIT.KILLED);
            }
        }
    }

    static class Steps {
        private final JdbcTemplate jdbc;

        Steps(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @TccBranch(name = "write", cancel = "cancel")
        public void write(String plan, String saga) {
            jdbc.update("insert into effects values ('request', ?, ?)", plan, saga);
        }

        void cancel(String plan, String saga) {
            jdbc.update("delete from effects where plan = ? and transaction_id = ?", plan, saga);
        }
    }

    @Profile("consumer")
    static class Listeners {
        private final Effects effects;

        Listeners(Effects effects) {
            this.effects = effects;
        }

        @Bean
        static DefaultErrorHandler redeliverForever() {
            return new DefaultErrorHandler(new FixedBackOff(200, FixedBackOff.UNLIMITED_ATTEMPTS));
        }

        @KafkaListener(
                topics = "${spring.kafka.template.default-topic}",
                groupId = "${spring.kafka.template.default-topic}",
                properties = {"group.instance.id=only", "auto.offset.reset=earliest", "fetch.max.wait.ms=50"})
        @GlobalTransactional(idempotencyKey = "#id")
        @Transactional
        public void onKafka(ConsumerRecord<String, String> record, @Header("concordat_message_id") String id) {
            effects.apply("message", record.value());
        }

        @JmsListener(destination = "orders")
        @GlobalTransactional(idempotencyKey = "#id")
        @Transactional
        public void onJms(String plan, @Header("concordat_message_id") String id, jakarta.jms.Session session) {
            effects.apply("message", plan);
        }

        @RabbitListener(queuesToDeclare = @Queue("orders"), autoStartup = "${rabbit}")
        @GlobalTransactional(idempotencyKey = "#id")
        @Transactional
        public void onRabbit(
                String plan, @Header("concordat_message_id") String id, com.rabbitmq.client.Channel channel) {
            effects.apply("message", plan);
        }
    }
}
