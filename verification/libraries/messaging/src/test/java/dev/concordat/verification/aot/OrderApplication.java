package dev.concordat.verification.aot;

import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.tcc.TccBranch;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Aborts one order and commits another, prints the first message that arrives, and exits. */
@SpringBootConfiguration
@EnableAutoConfiguration
@Import({OrderApplication.Orders.class, OrderApplication.Stock.class})
public class OrderApplication {

    static final List<String> FLAGGED_BEANS =
            List.of("concordatContextlessPipelines", "concordatOnePhasePostProcessor", "concordatSnapshotOrders");

    public static void main(String[] arguments) {
        // AOT processing ends this call with an exception.
        try (ConfigurableApplicationContext context = SpringApplication.run(OrderApplication.class, arguments)) {
            System.out.println("boot=" + SpringBootVersion.getVersion());
            System.out.println("flagged="
                    + FLAGGED_BEANS.stream().filter(context::containsBean).toList());
            Orders orders = context.getBean(Orders.class);
            try {
                orders.place("pen", true);
            } catch (CancellationException expected) {
                System.out.println("aborted=pen");
            }
            orders.place("book", false);
            orders.place("book", false);
            JmsTemplate jms = context.getBean(JmsTemplate.class);
            jms.setReceiveTimeout(60_000);
            System.out.println("received=" + jms.receiveAndConvert("orders"));
        }
    }

    @Bean
    static RestClient restClient() {
        return RestClient.create();
    }

    static class Orders {

        private final JdbcClient jdbc;
        private final JmsTemplate jms;
        private final RestClient http;
        private final Stock stock;
        private final Environment environment;

        Orders(JdbcClient jdbc, JmsTemplate jms, RestClient http, Stock stock, Environment environment) {
            this.jdbc = jdbc;
            this.jms = jms;
            this.http = http;
            this.stock = stock;
            this.environment = environment;
        }

        @GlobalTransactional(idempotencyKey = "#item")
        @Transactional
        public void place(String item, boolean fail) {
            jdbc.sql("insert into trace values ('order ' || ?)").param(item).update();
            http.post()
                    .uri("http://127.0.0.1:" + environment.getProperty("local.server.port") + "/stock")
                    .body(item)
                    .retrieve()
                    .toBodilessEntity();
            stock.reserve(item);
            jms.convertAndSend("orders", item);
            if (fail) {
                throw new CancellationException();
            }
        }
    }

    @RestController
    static class Stock {

        private final JdbcClient jdbc;

        Stock(JdbcClient jdbc) {
            this.jdbc = jdbc;
        }

        @PostMapping("/stock")
        @Transactional
        public void take(@RequestBody String item) {
            jdbc.sql("insert into trace values ('stock ' || ?)").param(item).update();
        }

        @TccBranch(name = "reserve", cancel = "release")
        public void reserve(String item) {
            jdbc.sql("insert into trace values ('reserved ' || ?)").param(item).update();
        }

        void release(String item) {
            jdbc.sql("delete from trace where what = 'reserved ' || ?")
                    .param(item)
                    .update();
        }
    }
}
