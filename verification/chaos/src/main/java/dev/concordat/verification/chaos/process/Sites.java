package dev.concordat.verification.chaos.process;

import dev.concordat.verification.chaos.host.FaultControl;
import dev.concordat.verification.stack.Commands;
import dev.concordat.verification.stack.Site;
import dev.concordat.verification.stack.StackPlan;
import dev.concordat.verification.stack.StackPorts;
import dev.concordat.verification.stack.host.Network;
import dev.concordat.verification.support.PostgresSite;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Assigns processes to hosts, and provides the settings that they need to reach each other across hosts. */
public final class Sites {

    /** Names of the coordinators. */
    public static final List<String> COORDINATORS = List.of("n1", "n2", "n3");

    /** Names of the services' instances. */
    public static final List<String> SERVICES = List.of("bank-a", "bank-b", "bank-b2", "transfer");

    /** The bearer token of all coordinator clients. */
    public static final String TOKEN = "chaos-callers-token";

    /** The bearer token that grants the operator role. */
    public static final String OPERATOR_TOKEN = "chaos-operators-token";

    /** The coordinators' HTTP port. */
    public static final int COORDINATOR_PORT = 8700;

    /** The transfer service's HTTP port. */
    public static final int TRANSFER_PORT = 8710;

    static final List<String> DATABASES = List.of("db-a", "db-b");
    static final List<String> DISKS = concat(COORDINATORS, DATABASES);
    static final List<String> HOSTS = concat(concat(COORDINATORS, SERVICES), DATABASES);

    private static final String PARTICIPANT_TOKEN = "chaos-callbacks-token";
    static final int RAFT_PORT = 8800;
    private static final int BANK_PORT = 8711;
    private static final int POSTGRES_PORT = 5432;

    private final Network network;
    private final Map<String, FaultControl> controls;

    Sites(Network network, Map<String, FaultControl> controls) {
        this.network = network;
        this.controls = controls;
    }

    PostgresSite postgres(String server, Path directory) {
        return new PostgresSite(
                network.host(server).prefix(),
                network.host(server).address(),
                POSTGRES_PORT,
                directory.resolve(server).resolve("server"),
                null,
                network.network());
    }

    List<URI> bankBInstances() {
        return Stream.of("bank-b", "bank-b2")
                .map(name -> URI.create("http://" + network.host(name).address() + ":" + BANK_PORT))
                .toList();
    }

    StackPlan plan(Path repository, Path logs, URI bankBProxy, boolean earlyPrepare) {
        StackPorts ports = new StackPorts(
                List.of(COORDINATOR_PORT, COORDINATOR_PORT, COORDINATOR_PORT),
                List.of(RAFT_PORT, RAFT_PORT, RAFT_PORT),
                TRANSFER_PORT,
                BANK_PORT,
                BANK_PORT,
                POSTGRES_PORT);
        Map<String, List<String>> extra = new LinkedHashMap<>();
        COORDINATORS.forEach(name -> extra.put(name, coordinatorArguments()));
        SERVICES.forEach(name -> extra.put(name, serviceArguments()));
        extra.merge("bank-b2", List.of("--concordat.participant.name=bank-b"), Sites::concat);
        extra.merge(
                "transfer",
                List.of("--transfer.banks.bank-b=" + bankBProxy, "--transfer.early-prepare=" + earlyPrepare),
                Sites::concat);
        return new StackPlan(repository, logs, ports, extra, sites());
    }

    private Map<String, Site> sites() {
        Map<String, Site> sites = new LinkedHashMap<>();
        controls.forEach((name, control) -> {
            List<String> prefix = concat(network.host(name).prefix(), control.prefix());
            sites.put(name, new Site(network.host(name).address(), prefix));
        });
        return sites;
    }

    /**
     * The maximum lifetime exceeds every clock jump. Otherwise all transactions would be too old for hours after one.
     */
    private List<String> coordinatorArguments() {
        return List.of(
                "--concordat.raft.trusted-network=true",
                "--concordat.security.token=" + TOKEN,
                "--concordat.security.operator-token=" + OPERATOR_TOKEN,
                "--concordat.security.participant-token=" + PARTICIPANT_TOKEN,
                "--concordat.participants.allowed-urls=" + allowedUrls(),
                "--concordat.max-lifetime=PT24H");
    }

    /** The services have no secret, because a signature expires with a clock jump of five minutes. */
    private List<String> serviceArguments() {
        return List.of(
                "--concordat.propagation.secrets=",
                Commands.ACCEPT_UNSIGNED,
                "--concordat.coordinator.token=" + TOKEN,
                "--concordat.propagation.hosts=" + callableAddresses().collect(Collectors.joining(",")));
    }

    private String allowedUrls() {
        return callableAddresses().map(address -> "http://" + address).collect(Collectors.joining(","));
    }

    /** Includes this machine, which runs the proxy and the stub participant. */
    private Stream<String> callableAddresses() {
        return concat(SERVICES, List.of(network.hostMachine().name())).stream()
                .map(name -> network.host(name).address());
    }

    private static List<String> concat(List<String> first, List<String> second) {
        List<String> all = new ArrayList<>(first);
        all.addAll(second);
        return List.copyOf(all);
    }
}
