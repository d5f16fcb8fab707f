package dev.concordat.verification.deployments;

import dev.concordat.verification.counter.Counter;
import dev.concordat.verification.counter.Increments;
import jakarta.annotation.PostConstruct;
import java.util.List;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** The counter service. */
@SpringBootConfiguration(proxyBeanMethods = false)
@EnableAutoConfiguration
@Import({Counter.class, Increments.class, CounterApplication.Startup.class, CounterApplication.Readiness.class})
class CounterApplication {

    /** Property: the number of transactions that a {@code @PostConstruct} method runs. */
    static final String IN_POST_CONSTRUCT = "counter.in-post-construct";

    /** Property: the number of transactions that an {@code ApplicationRunner} runs. */
    static final String IN_RUNNER = "counter.in-runner";

    public static void main(String[] arguments) {
        SpringApplication.run(CounterApplication.class, arguments);
    }

    /** Runs transactions while the application starts. */
    record Startup(Increments increments, Environment environment) implements ApplicationRunner {

        @PostConstruct
        void initialize() {
            repeat(IN_POST_CONSTRUCT);
        }

        @Override
        public void run(ApplicationArguments arguments) {
            repeat(IN_RUNNER);
        }

        private void repeat(String property) {
            for (int i = 0; i < environment.getProperty(property, Integer.class, 0); i++) {
                increments.commit(List.of());
            }
        }
    }

    /** Stands in for the readiness probe of Actuator. */
    @RestController
    record Readiness(ApplicationAvailability availability) {

        @GetMapping("/actuator/health/readiness")
        ResponseEntity<Void> readiness() {
            boolean ready = availability.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC;
            return new ResponseEntity<>(ready ? HttpStatus.OK : HttpStatus.SERVICE_UNAVAILABLE);
        }
    }
}
