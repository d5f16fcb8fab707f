package dev.concordat.verification.rocketmq;

import dev.concordat.participant.GlobalTransactional;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.rocketmq.spring.core.RocketMQTemplate;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** A service for {@link RocketMqKillIT} that places orders until its input is closed, and aborts every third one. */
final class LoadedService {

    static final String IDLE = "The load has ended";

    private LoadedService() {}

    static void main(String[] arguments) throws IOException, InterruptedException {
        ApplicationContext context = SpringApplication.run(Application.class, arguments);
        System.out.println("Spring Boot " + SpringBootVersion.getVersion());
        AtomicBoolean running = new AtomicBoolean(true);
        List<Thread> customers = Stream.of("ann", "bob", "cy")
                .map(name -> name + ProcessHandle.current().pid())
                .map(customer -> Thread.ofPlatform().start(() -> {
                    for (int number = 0; running.get(); number++) {
                        try {
                            context.getBean(Application.class).place(customer, number);
                        } catch (RuntimeException e) {
                            System.out.println(e);
                        }
                    }
                }))
                .toList();
        System.in.transferTo(OutputStream.nullOutputStream());
        running.set(false);
        for (Thread customer : customers) {
            customer.join();
        }
        System.out.println(IDLE);
    }

    @EnableAutoConfiguration
    static class Application {
        private final JdbcTemplate jdbc;
        private final RocketMQTemplate rocket;

        Application(JdbcTemplate jdbc, RocketMQTemplate rocket) {
            this.jdbc = jdbc;
            this.rocket = rocket;
        }

        @GlobalTransactional
        @Transactional
        public void place(String customer, int number) {
            // The customer's row lock orders the transactions.
            jdbc.update(
                    "insert into customers values (?) on conflict (name) do update set name = excluded.name", customer);
            jdbc.update("insert into orders (body) values (?)", customer + " " + number);
            rocket.syncSendOrderly("orders:placed", customer + " " + number, customer);
            if (number % 3 == 2) {
                throw new IllegalStateException("declined");
            }
        }
    }
}
