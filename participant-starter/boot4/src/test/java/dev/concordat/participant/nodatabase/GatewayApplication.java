package dev.concordat.participant.nodatabase;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.client.RestClient;

/** Calls one service in a global transaction and exits. */
@SpringBootConfiguration(proxyBeanMethods = false)
@EnableAutoConfiguration
class GatewayApplication {

    public static void main(String[] arguments) {
        try (ConfigurableApplicationContext context = SpringApplication.run(GatewayApplication.class, arguments)) {
            RestClient http = context.getBean(RestClient.Builder.class).build();
            String url = context.getEnvironment().getRequiredProperty("callee");
            context.getBean(GlobalTransactionTemplate.class)
                    .execute(
                            GlobalTransactionOptions.DEFAULTS,
                            transaction -> http.post().uri(url).retrieve().toBodilessEntity());
        }
    }
}
