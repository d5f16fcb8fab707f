package dev.concordat.verification.aot;

import javax.sql.DataSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;

/** Uses no database, prints how many DataSources it has, and exits. */
@SpringBootConfiguration
@EnableAutoConfiguration
public class GatewayApplication {

    public static void main(String[] arguments) {
        try (ConfigurableApplicationContext context = SpringApplication.run(GatewayApplication.class, arguments)) {
            System.out.println("dataSources=" + context.getBeanNamesForType(DataSource.class).length);
        }
    }
}
