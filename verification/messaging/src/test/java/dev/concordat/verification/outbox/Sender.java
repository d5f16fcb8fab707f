package dev.concordat.verification.outbox;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.kafka.core.KafkaTemplate;

/** A service for {@link KillIT} that runs one command per line of its input, and confirms each on its output. */
final class Sender {

    private Sender() {}

    static void main(String[] arguments) throws IOException {
        try (ConfigurableApplicationContext context = SpringApplication.run(Shop.class, arguments);
                BufferedReader commands =
                        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            Shop.Work work = context.getBean(Shop.Work.class);
            KafkaTemplate<?, ?> template = context.getBean(KafkaTemplate.class);
            @SuppressWarnings("unchecked")
            KafkaTemplate<String, String> kafka = (KafkaTemplate<String, String>) template;
            for (String line = commands.readLine(); line != null; line = commands.readLine()) {
                String command = line;
                Runnable sendBothWays = () -> {
                    work.local(() -> kafka.sendDefault("prepared", command).join());
                    kafka.sendDefault("held", command).join();
                };
                work.global(() -> {
                    sendBothWays.run();
                    if (command.equals("undecided")) {
                        System.out.println("done " + command);
                        new CompletableFuture<Void>().join();
                    }
                });
                System.out.println("done " + command);
            }
        }
    }
}
