package dev.concordat.verification.tenants;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.util.concurrent.CancellationException;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.core.env.Environment;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Writes notes for two tenants in one global transaction. Each note records what its call has seen. */
@RestController
class NoteController {

    private final EntityManager entities;
    private final GlobalTransactionTemplate global;
    private final RestClient http;
    private final ApplicationAvailability availability;
    private final String sessionTenant;

    NoteController(
            EntityManagerFactory factory,
            GlobalTransactionTemplate global,
            RestClient.Builder http,
            ApplicationAvailability availability,
            Environment environment) {
        this.entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        this.global = global;
        this.http = http.build();
        this.availability = availability;
        this.sessionTenant = environment.getRequiredProperty("tenants.of-session");
    }

    @PostMapping("/orders")
    public ResponseEntity<Void> order(int id, boolean abort, String[] instances) {
        try {
            return global.execute(GlobalTransactionOptions.DEFAULTS, transaction -> {
                for (int call = 0; call < 3; call++) {
                    http.post()
                            .uri(
                                    instances[(id + call) % 2] + "/notes?id={id}&tenant={tenant}",
                                    id,
                                    CurrentTenant.ALL.get((id + call % 2) % 3))
                            .retrieve()
                            .toBodilessEntity();
                }
                if (abort) {
                    throw new CancellationException();
                }
                return ResponseEntity.ok().build();
            });
        } catch (CancellationException aborted) {
            return ResponseEntity.noContent().build();
        }
    }

    @PostMapping("/notes")
    @Transactional
    public void add(int id) {
        Object seen = entities.createNativeQuery(
                        "select count(*) from note where id = " + id + " and tenant = " + sessionTenant)
                .getSingleResult();
        entities.createNativeQuery("insert into note values (?, ?, " + sessionTenant + ", ?)")
                .setParameter(1, id)
                .setParameter(2, CurrentTenant.get())
                .setParameter(3, seen)
                .executeUpdate();
    }

    @GetMapping("/actuator/health/readiness")
    public ResponseEntity<Void> readiness() {
        boolean ready = availability.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC;
        return new ResponseEntity<>(ready ? HttpStatus.OK : HttpStatus.SERVICE_UNAVAILABLE);
    }
}
