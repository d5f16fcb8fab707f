package dev.concordat.verification.outbox;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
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
                Consumer<Runnable> global = command.startsWith("early") ? work::withEarlyPrepare : work::global;
                Thread.ofPlatform().daemon().start(() -> {
                    global.accept(() -> {
                        work.local(() -> kafka.sendDefault("local", command).join());
                        kafka.sendDefault("lone", command).join();
                        if (command.endsWith("undecided")) {
                            System.out.println("done " + command);
                            new CompletableFuture<Void>().join();
                        }
                    });
                    System.out.println("done " + command);
                });
            }
        }
    }
}
