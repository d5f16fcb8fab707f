package dev.concordat.verification.sagas;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.propagation.BranchPropagationInterceptor;
import dev.concordat.verification.site.Applications;
import dev.concordat.verification.support.Database;
import java.io.IOException;
import java.util.Map;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Import;
import org.springframework.http.HttpStatus;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.server.ResponseStatusException;

/**
 * A service that runs scripts such as {@code flight @8080 hotel fail}, where {@code @port} sends the rest to another service.
 * {@code ~port} also loses the response, and {@code catch a ; b} runs {@code b} after {@code a} has failed.
 */
@RestController
@Import(Bookings.class)
class TripService {

    private final Bookings bookings;
    private final RestClient http;

    TripService(Bookings bookings, BranchPropagationInterceptor propagation) {
        this.bookings = bookings;
        this.http = RestClient.builder()
                .requestFactory(new SimpleClientHttpRequestFactory())
                .requestInterceptor(propagation)
                .requestInterceptor((request, body, next) -> {
                    ClientHttpResponse response = next.execute(request, body);
                    if (request.getURI().getQuery() != null) {
                        response.getStatusCode();
                        response.close();
                        throw new IOException("planned loss");
                    }
                    return response;
                })
                .build();
    }

    public static void main(String[] arguments) {
        new SpringApplicationBuilder(TripService.class, Base.class).run(arguments);
    }

    static Map<String, String> settings(String name, Database database, int port) {
        Map<String, String> settings = Applications.settings(name, database);
        settings.put("spring.main.web-application-type", "servlet");
        settings.put("server.address", "127.0.0.1");
        settings.put("server.port", String.valueOf(port));
        settings.put("concordat.propagation.hosts", "127.0.0.1");
        return settings;
    }

    @GetMapping("/actuator/health/readiness")
    String readiness() {
        return "UP";
    }

    @PostMapping("/run/{trip}")
    String run(@PathVariable String trip, @RequestBody String script) {
        String[] parts = script.split(" ", 2);
        if (parts[0].equals("catch")) {
            String[] alternatives = parts[1].split(" ; ", 2);
            try {
                return run(trip, alternatives[0]);
            } catch (RuntimeException planned) {
                return run(trip, alternatives[1]);
            }
        }
        if (parts[0].matches("[@~].*")) {
            http.post()
                    .uri("http://127.0.0.1:" + parts[0].substring(1) + "/run/" + trip
                            + (parts[0].startsWith("~") ? "?lost" : ""))
                    .body(parts[1])
                    .retrieve()
                    .toBodilessEntity();
            return "done";
        }
        switch (parts[0]) {
            case "fail" -> throw new ResponseStatusException(HttpStatus.CONFLICT, "planned");
            case "write" -> bookings.write(trip);
            case "read" -> bookings.read(trip);
            case "charge" -> bookings.chargeAndFail(trip, "charge");
            case "sold-out" -> bookings.failToBook(trip, "sold-out");
            case "bundle" -> bookings.bundle(trip, "outer");
            case "lock" -> GlobalTransactionContext.lock(trip);
            default -> bookings.book(trip, parts[0]);
        }
        return parts.length == 1 ? "done" : run(trip, parts[1]);
    }

    @EnableAutoConfiguration
    static class Base {}
}
