package dev.concordat.verification.probe;

import dev.concordat.verification.probe.Step.Answer;
import dev.concordat.verification.probe.Step.Border;
import dev.concordat.verification.probe.Step.Client;
import dev.concordat.verification.probe.Step.End;
import dev.concordat.verification.probe.Step.Handler;
import dev.concordat.verification.probe.Step.Means;
import dev.concordat.verification.probe.Step.Scope;
import dev.concordat.verification.probe.Step.Store;
import dev.concordat.verification.probe.Step.Threads;
import dev.concordat.verification.probe.Step.Way;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;

/**
 * The choices from which plans are generated. Once the generator departs from the default choice, it picks uniformly
 * from the list.
 */
record Repertoire(
        List<Store> stores,
        List<Means> means,
        List<Border> borders,
        List<End> ends,
        List<Client> clients,
        List<Way> ways,
        List<Handler> handlers,
        List<Answer> answers,
        List<Threads> threads,
        List<Scope> scopes,
        boolean isTicketShop) {

    static final String PROPERTY = "probe.repertoire";

    /** Returns the repertoire that the property {@code probe.repertoire} selects. */
    static Repertoire chosen() {
        return switch (System.getProperty(PROPERTY, "whole")) {
            case "whole" -> whole();
            case "local" -> local();
            case "mixed" -> mixed();
            case "tickets" -> tickets();
            default -> throw new IllegalArgumentException(PROPERTY + " must be whole, local, mixed or tickets");
        };
    }

    /** Returns the repertoire of the ticket shop, whose other choices {@link TicketPlans} makes. */
    static Repertoire tickets() {
        return with(List.of(Means.MESSAGE, Means.LONE_MESSAGE), true);
    }

    Plan plan(long seed) {
        return isTicketShop ? new TicketPlans(seed).generate() : new PlanDraw(seed, this).draw();
    }

    /** Whether the plans need the {@link MixedServers}. */
    boolean isMixed() {
        return means.contains(Means.MESSAGE);
    }

    /** Returns all choices, with MyBatis, TCC branches and messages. The means that are listed twice are more frequent. */
    static Repertoire mixed() {
        List<Means> means = new ArrayList<>(List.of(Means.values()));
        means.addAll(List.of(
                Means.JPA,
                Means.MYBATIS,
                Means.MESSAGE,
                Means.MESSAGE,
                Means.LONE_MESSAGE,
                Means.TCC,
                Means.EXTERNAL_TCC));
        return with(List.copyOf(means), false);
    }

    /** Returns all choices that need only PostgreSQL. */
    static Repertoire whole() {
        return with(List.copyOf(EnumSet.range(Means.JDBC, Means.AUTO_COMMIT_FUNCTION)), false);
    }

    private static Repertoire with(List<Means> means, boolean isTicketShop) {
        return new Repertoire(
                List.of(Store.values()),
                means,
                List.of(Border.values()),
                List.of(End.values()),
                List.of(Client.values()),
                List.of(Way.values()),
                List.of(Handler.values()),
                List.of(Answer.values()),
                List.of(Threads.values()),
                List.of(Scope.values()),
                isTicketShop);
    }

    /**
     * Returns all database and statement variants, but no other threads, and only calls that participate without them.
     */
    static Repertoire local() {
        Repertoire whole = whole();
        return new Repertoire(
                whole.stores(),
                whole.means(),
                whole.borders(),
                whole.ends(),
                List.of(Client.REST_CLIENT, Client.REST_TEMPLATE, Client.HTTP_INTERFACE),
                List.of(Way.DIRECT, Way.ANSWER_LOST, Way.UNREACHABLE),
                List.of(Handler.PLAIN, Handler.CALLABLE),
                List.of(Answer.DONE),
                List.of(),
                whole.scopes(),
                false);
    }
}
