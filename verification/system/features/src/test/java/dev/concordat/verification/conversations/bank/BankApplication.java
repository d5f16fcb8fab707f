package dev.concordat.verification.conversations.bank;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.annotation.Import;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** A bank that begins transfers and is called by those of other banks. It changes no limit of its pools. */
@SpringBootConfiguration(proxyBeanMethods = false)
@EnableAutoConfiguration
@Import({Balances.class, Transfers.class, TransferController.class, BankApplication.Readiness.class})
class BankApplication {

    public static void main(String[] arguments) {
        SpringApplication.run(BankApplication.class, arguments);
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
