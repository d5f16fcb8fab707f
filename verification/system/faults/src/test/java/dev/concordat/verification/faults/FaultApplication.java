package dev.concordat.verification.faults;

import com.zaxxer.hikari.HikariDataSource;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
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

/** The code of every service. {@code spring.main.sources} selects its {@link Entries}. */
@SpringBootConfiguration(proxyBeanMethods = false)
@EnableAutoConfiguration
@Import({Purchasing.class, ShopController.class, FaultApplication.Status.class})
class FaultApplication {

    public static void main(String[] arguments) {
        SpringApplication.run(FaultApplication.class, arguments);
    }

    /** Stands in for Actuator. */
    @RestController
    static class Status {

        private final MeterRegistry meters = new SimpleMeterRegistry();
        private final ApplicationAvailability availability;
        private final DataSource dataSource;

        Status(ApplicationAvailability availability, List<MeterBinder> binders, DataSource dataSource) {
            this.availability = availability;
            this.dataSource = dataSource;
            binders.forEach(binder -> binder.bindTo(meters));
        }

        @GetMapping("/actuator/health/readiness")
        ResponseEntity<Void> readiness() {
            boolean ready = availability.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC;
            return new ResponseEntity<>(ready ? HttpStatus.OK : HttpStatus.SERVICE_UNAVAILABLE);
        }

        @GetMapping("/conversations")
        long openAndWaitingConversations() {
            return Math.round(meters.get("concordat.conversations.open").gauge().value()
                    + meters.get("concordat.conversations.waiting").gauge().value());
        }

        @GetMapping("/connections")
        int borrowedConnections() throws SQLException {
            return dataSource
                    .unwrap(HikariDataSource.class)
                    .getHikariPoolMXBean()
                    .getActiveConnections();
        }
    }
}
