package dev.concordat.verification.services;

import dev.concordat.verification.services.app.Surroundings;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.TcpRelay;
import java.io.IOException;
import java.net.URI;
import java.sql.SQLException;
import java.util.List;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.client.RestClient;
import tools.jackson.databind.JsonNode;

/** The called service, behind relays that the test can break. */
final class Callee implements AutoCloseable {

    interface Launcher {
        Instance start(Database route, URI coordinator) throws SQLException;
    }

    private final Database database;
    private final Surroundings surroundings;
    private final Launcher launcher;
    private final URI coordinator;

    private volatile Resources resources = new Resources();
    private volatile TcpRelay toCoordinator;
    private volatile TcpRelay toDatabase;
    private volatile TcpRelay fromCaller;
    private volatile Instance instance;

    Callee(Database database, URI coordinator, Surroundings surroundings, Launcher launcher) {
        this.coordinator = coordinator;
        this.database = database;
        this.surroundings = surroundings;
        this.launcher = launcher;
    }

    /** Stops the running instance, if any, and starts a new one. */
    Instance restart() throws IOException, SQLException {
        resources.close();
        URI server = URI.create(database.url().substring("jdbc:".length()));
        toDatabase = resources.add(TcpRelay.to(server));
        toCoordinator = resources.add(TcpRelay.to(coordinator));
        instance = resources.add(launcher.start(toDatabase.route(database), toCoordinator.url()));
        reconnect();
        return instance;
    }

    /** Breaks all of the instance's connections, ends its lease as an expiry would, and starts a new one. */
    Instance kill() throws IOException, SQLException {
        List.of(toDatabase, toCoordinator, fromCaller).forEach(TcpRelay::cut);
        // The isolated instance waits for many timeouts as it closes.
        Thread.ofPlatform().daemon().start(resources::close);
        resources = new Resources();
        endLease();
        return restart();
    }

    private void endLease() {
        RestClient client = RestClient.builder()
                .requestFactory(new SimpleClientHttpRequestFactory())
                .baseUrl(coordinator + "/v1/participants")
                .build();
        for (String name : client.get().retrieve().body(JsonNode.class).findValuesAsString("instance")) {
            client.delete().uri("/callee/instances/{name}", name).retrieve().toBodilessEntity();
        }
    }

    void disconnect() {
        fromCaller.cut();
    }

    /** Uses a new port, for which the caller has no broken connections in its pool. */
    void reconnect() throws IOException {
        fromCaller = resources.add(TcpRelay.to(URI.create("http://127.0.0.1:" + instance.port())));
        surroundings.setCalleePort(fromCaller.port());
    }

    Instance instance() {
        return instance;
    }

    @Override
    public void close() {
        resources.close();
    }
}
