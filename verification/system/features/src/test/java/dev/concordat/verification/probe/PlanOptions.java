package dev.concordat.verification.probe;

import dev.concordat.verification.probe.Step.Boundary;
import dev.concordat.verification.probe.Step.Client;
import dev.concordat.verification.probe.Step.End;
import dev.concordat.verification.probe.Step.Handler;
import dev.concordat.verification.probe.Step.NetworkFault;
import dev.concordat.verification.probe.Step.Response;
import dev.concordat.verification.probe.Step.Scope;
import dev.concordat.verification.probe.Step.Store;
import dev.concordat.verification.probe.Step.Threads;
import dev.concordat.verification.probe.Step.WriteMethod;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;

/**
 * The choices from which plans are generated. Once the generator departs from the default choice, it picks uniformly
 * from the list.
 */
record PlanOptions(
        List<Store> stores,
        List<WriteMethod> means,
        List<Boundary> boundaries,
        List<End> ends,
        List<Client> clients,
        List<NetworkFault> networkFaults,
        List<Handler> handlers,
        List<Response> responses,
        List<Threads> threads,
        List<Scope> scopes,
        boolean isTicketShop) {

    static final String PROPERTY = "probe.repertoire";

    static final String EARLY_PREPARE = "probe.early-prepare";

    /** Returns the settings for the kills, with early prepare if {@code probe.early-prepare} is true. */
    static Map<String, String> chosenSettings() {
        return settings(Boolean.getBoolean(EARLY_PREPARE));
    }

    /** The oracle expects REQUIRES_NEW to survive, and the plans begin their local transactions with templates. */
    static Map<String, String> settings(boolean earlyPrepare) {
        return Map.of(
                "concordat.participant.requires-new",
                "independent",
                "concordat.participant.missing-transactional",
                "allow",
                EARLY_PREPARE,
                String.valueOf(earlyPrepare));
    }

    /** Returns the option that selects these settings again in a replay, with a leading space. */
    static String settingsOption() {
        return Boolean.getBoolean(EARLY_PREPARE) ? " -D" + EARLY_PREPARE + "=true" : "";
    }

    /** Returns the repertoire that the property {@code probe.repertoire} selects. */
    static PlanOptions chosen() {
        return switch (System.getProperty(PROPERTY, "whole")) {
            case "whole" -> whole();
            case "local" -> local();
            case "contextless" -> contextless();
            case "mixed" -> mixed();
            case "tickets" -> tickets();
            default ->
                throw new IllegalArgumentException(PROPERTY + " must be whole, local, contextless, mixed or tickets");
        };
    }

    /** Returns the repertoire of the ticket shop, whose other choices {@link TicketPlans} makes. */
    static PlanOptions tickets() {
        return with(List.of(WriteMethod.MESSAGE, WriteMethod.LONE_MESSAGE), true);
    }

    Plan plan(long seed) {
        return isTicketShop ? new TicketPlans(seed).generate() : new PlanGenerator(seed, this).generate();
    }

    /** Whether the plans need the {@link MixedServers}. */
    boolean isMixed() {
        return means.contains(WriteMethod.MESSAGE);
    }

    /** Returns all choices, with MyBatis, TCC branches and messages. The means that are listed twice are more frequent. */
    static PlanOptions mixed() {
        List<WriteMethod> means = new ArrayList<>(List.of(WriteMethod.values()));
        means.addAll(List.of(
                WriteMethod.JPA,
                WriteMethod.MYBATIS,
                WriteMethod.MESSAGE,
                WriteMethod.MESSAGE,
                WriteMethod.LONE_MESSAGE,
                WriteMethod.TCC,
                WriteMethod.EXTERNAL_TCC));
        return with(List.copyOf(means), false);
    }

    /** Returns all choices that need only PostgreSQL. */
    static PlanOptions whole() {
        return with(List.copyOf(EnumSet.range(WriteMethod.JDBC, WriteMethod.AUTO_COMMIT_FUNCTION)), false);
    }

    /** Returns {@link #whole()} with the tasks that have no context, whose work is rejected. */
    static PlanOptions contextless() {
        return with(whole().means(), List.of(Threads.values()), false);
    }

    /** Whether the plans have tasks without a context. */
    boolean isContextless() {
        return threads.contains(Threads.COMMON_POOL);
    }

    private static PlanOptions with(List<WriteMethod> means, boolean isTicketShop) {
        return with(means, List.copyOf(EnumSet.range(Threads.ASYNC, Threads.STRAY)), isTicketShop);
    }

    private static PlanOptions with(List<WriteMethod> means, List<Threads> threads, boolean isTicketShop) {
        return new PlanOptions(
                List.of(Store.values()),
                means,
                List.of(Boundary.values()),
                List.of(End.values()),
                List.of(Client.values()),
                List.of(NetworkFault.values()),
                List.of(Handler.values()),
                List.of(Response.values()),
                threads,
                List.of(Scope.values()),
                isTicketShop);
    }

    /**
     * Returns all database and statement variants, but no other threads, and only calls that participate without them.
     */
    static PlanOptions local() {
        PlanOptions whole = whole();
        return new PlanOptions(
                whole.stores(),
                whole.means(),
                whole.boundaries(),
                whole.ends(),
                List.of(Client.REST_CLIENT, Client.REST_TEMPLATE, Client.HTTP_INTERFACE),
                List.of(NetworkFault.DIRECT, NetworkFault.RESPONSE_LOST, NetworkFault.UNREACHABLE),
                List.of(Handler.PLAIN, Handler.CALLABLE),
                List.of(Response.DONE),
                List.of(),
                whole.scopes(),
                false);
    }
}
