package dev.concordat.sample.driver;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Builds the application arguments of the sample's services. */
public final class ServiceArguments {

    private final String coordinators;
    private final String secret;

    /** Takes what all services share: the coordinators' URLs, and the secret that signs the transaction context. */
    public ServiceArguments(List<URI> coordinators, String secret) {
        this.coordinators = coordinators.stream().map(URI::toString).collect(Collectors.joining(","));
        this.secret = secret;
    }

    public List<String> bank(String name, URI url, ServiceDatabase database) {
        return service(name, url, database);
    }

    public List<String> transfer(URI url, ServiceDatabase database, URI bankA, URI bankB, Path data) {
        List<String> arguments = service("transfer", url, database);
        // Transfers are acknowledged while a bank that has yet to commit is down.
        arguments.add("--concordat.await-completion=1s");
        arguments.add("--transfer.data-dir=" + data);
        arguments.add("--transfer.banks.bank-a=" + bankA);
        arguments.add("--transfer.banks.bank-b=" + bankB);
        return arguments;
    }

    private List<String> service(String name, URI url, ServiceDatabase database) {
        List<String> arguments = new ArrayList<>(List.of(
                "--server.port=" + url.getPort(),
                "--concordat.participant.name=" + name,
                "--concordat.participant.url=" + url,
                "--concordat.coordinator.urls=" + coordinators,
                "--concordat.propagation.secrets=" + secret,
                "--spring.datasource.url=" + database.url(),
                "--spring.datasource.username=" + database.user(),
                "--spring.datasource.password=" + database.password()));
        if (database.isMariaDb()) {
            arguments.add("--spring.profiles.include=mariadb");
        }
        return arguments;
    }
}
