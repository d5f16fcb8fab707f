package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.Databases;
import dev.concordat.participant.internal.jdbc.JdbcResource;
import dev.concordat.participant.internal.jdbc.ParticipatingDatabase;
import dev.concordat.participant.internal.jdbc.SlotGate;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseChecker;
import dev.concordat.participant.internal.recovery.CoordinatorContact;
import dev.concordat.participant.internal.recovery.UnfitDatabaseException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;

/**
 * Registers the application's DataSources as they are created. For each database behind them, it sets up phase-two
 * connections and a {@link DatabaseChecker}, and adds the database to the participating ones. Thread-safe.
 */
public final class DataSourceRegistry implements DisposableBean {

    private static final Logger LOG = LoggerFactory.getLogger(DataSourceRegistry.class);

    private final Databases databases;
    private final Parts parts;
    private final Settings settings;
    private final Map<String, DataSourceRole> roles = new LinkedHashMap<>();
    private final CoordinatorContact contact;
    private final BranchAdmission admission;
    private final PromotionWatch promotions;
    private final Members members;
    private final MemberStartup startup;
    private final Set<Member> examinedEarly = new LinkedHashSet<>();
    private volatile boolean examined;
    private volatile BooleanSupplier preparingIsOptional = () -> false;

    /**
     * Settings for the registered databases.
     *
     * @param poolSize number of phase-two connections to each database
     * @param patience longest wait for one of those connections
     * @param slots assigns prepared-transaction slots to branches
     * @param maxSilence how long the coordinators may be unreachable before new branches are rejected
     */
    public record Settings(int poolSize, Duration patience, SlotGate slots, Duration maxSilence) {}

    /** Creates the resource that finishes the branches of a database. */
    @FunctionalInterface
    public interface Parts {

        /**
         * Creates a resource that uses the phase-two connections. {@code connections} is the size of the application's
         * pool, as far as it is known.
         */
        JdbcResource resource(DataSource phaseTwo, int connections);
    }

    /**
     * Creates an empty registry. {@code start} receives each participating database before the application can use it,
     * along with an action that breaks off the application's work in that database. {@code complete} receives the
     * database after the application's own migrations have run.
     */
    public DataSourceRegistry(
            Databases databases,
            Parts parts,
            BiConsumer<ParticipatingDatabase, Runnable> start,
            Consumer<ParticipatingDatabase> complete,
            Settings settings) {
        this.databases = databases;
        this.parts = parts;
        this.members = new Members(databases);
        this.startup = new MemberStartup(members, start, complete);
        this.settings = settings;
        this.contact = new CoordinatorContact(settings.maxSilence());
        this.admission = new BranchAdmission(contact, settings.slots(), this::members);
        this.promotions = new PromotionWatch(databases, System::nanoTime);
        databases.renewBy(this::followLogins);
    }

    /**
     * Registers a DataSource that was just created and has not been injected yet. The requirements on its database are
     * checked later, in {@link #examine()}, because the application's migrations may still fulfill them.
     */
    synchronized void arrive(String name, DataSource dataSource, DataSourceRole role) {
        roles.merge(name, role, (before, now) -> before == DataSourceRole.ENLISTED_BELOW ? now : before);
        if (role != DataSourceRole.TAKES_PART) {
            if (role != DataSourceRole.ENLISTED_BELOW) {
                databases.isMade(name);
            }
            return;
        }
        DataSourceChain.leaves(name, dataSource).forEach((source, leaf) -> {
            if (!members.isKnown(leaf)) {
                join(source, leaf);
            }
        });
        databases.isMade(name);
    }

    /** Sets the condition under which a server may have prepared transactions disabled. Branches that write are then refused. */
    public void preparingIsOptionalIf(BooleanSupplier condition) {
        preparingIsOptional = condition;
    }

    /** Records a DataSource that will be created at an unknown later time. */
    void expect(String name) {
        databases.expect(name);
    }

    /** Adds the database behind a DataSource. Returns false if it is redundant and was removed again. */
    private boolean join(String source, DataSource leaf) {
        try {
            PhaseTwoDatabase connections = new PhaseTwoDatabase(source, leaf, settings.poolSize(), settings.patience());
            ParticipatingDatabase database = ParticipatingDatabase.behind(
                    source,
                    connections.dataSource(),
                    connections::reconnect,
                    databases.introductions(),
                    phaseTwo -> parts.resource(phaseTwo, connections.applicationSize()),
                    scope -> {
                        if (!examined) {
                            examineEarly(source);
                        }
                        return contact.refusal(scope);
                    });
            Member member = new Member(
                    connections,
                    database,
                    new DatabaseChecker(
                            connections.dataSource(),
                            database.resource().owner(),
                            () -> !preparingIsOptional.getAsBoolean()));
            members.add(member);

            startup.meet(member);
            if (examined) {
                warnIfStandby(member);
                startup.examine(member);
            }
            return members.contains(member);
        } catch (SQLException e) {
            throw new IllegalStateException("The DataSource '" + source + "' could not be inspected", e);
        }
    }

    /**
     * Checks the registered databases, and fails the startup if a reachable one cannot participate. Databases that are
     * registered later are checked on registration.
     */
    synchronized void examine() {
        examined = true;
        for (Member member : members.all()) {
            if (members.waiting().contains(member)) {
                startup.meet(member);
            }
            startup.examine(member);
        }
        members.all().forEach(this::warnIfStandby);
        LOG.info("DataSources in global transactions, dataSources={}, databases={}", description(), databases.all());
    }

    /** A branch that begins while beans are still created, as in a {@code @PostConstruct} method, needs the fence table now. */
    private synchronized void examineEarly(String source) {
        for (Member member : members.all()) {
            if (member.source().equals(source) && !examinedEarly.contains(member)) {
                startup.examine(member);
                examinedEarly.add(member);
            }
        }
    }

    private void warnIfStandby(Member member) {
        if (member.database().isStandby()) {
            promotions.warnAbout(member.database());
        }
    }

    /**
     * Opens phase-two connections for the new user of each application pool that has changed its database user.
     * Branches that the previous user has prepared, or still prepares on open connections, are finished as that user
     * for as long as the server accepts its login.
     */
    private synchronized void followLogins() {
        for (List<Member> ofOne : FormerLogins.strange(members())) {
            Member any = ofOne.get(0);
            try {
                boolean apart = join(any.source(), any.connections().plain());
                ofOne.forEach(member -> member.connections().loginHasChanged(apart));
                LOG.info(
                        "The DataSource changed its database user, and phase two"
                                + " now uses the new one, dataSource={}, databases={}",
                        any.source(),
                        databases.all());
            } catch (UnfitDatabaseException | IllegalStateException e) {
                LOG.warn(
                        "Phase two could not log in with the new credentials of the DataSource, dataSource={}, problem={}",
                        any.source(),
                        e.toString());
            }
        }
    }

    /** Returns the members whose database participates; see {@link Databases#all} for standbys. */
    public List<Member> members() {
        return members.all().stream()
                .filter(member -> databases.participates(member.database()))
                .toList();
    }

    /** Returns the admission check for new branches in these databases. */
    public BranchAdmission admission() {
        return admission;
    }

    /** Returns the state of the contact with the coordinators, which the lease updates from their responses. */
    public CoordinatorContact contact() {
        return contact;
    }

    /**
     * Runs the periodic check of each database that is due for one. An unreachable database does not prevent the others
     * from being checked. A branch that is no longer prepared has finished, so callbacks that wait for its outcome on
     * this instance are run.
     */
    public void watch() {
        RuntimeException problem = null;
        retireClosedStandbys();
        promotions.poll(members.all().stream()
                .map(Member::database)
                .filter(ParticipatingDatabase::isStandby)
                .toList());
        synchronized (this) {
            startup.examineThoseThatWaited();
        }
        retireFormerLogins();
        for (Member member : members()) {
            try {
                if (member.database().isWorthALook()) {
                    admission.examined(member);
                    if (databases.hasClone(member.database())) {
                        member.database().refresh();
                    }
                }
                member.database().hearOfOutcomes();
            } catch (RuntimeException e) {
                problem = e;
            }
        }
        if (problem != null) {
            throw problem;
        }
    }

    private synchronized void retireClosedStandbys() {
        List.copyOf(members.waiting()).stream()
                .filter(member ->
                        member.database().isStandby() && member.connections().isOrphan())
                .forEach(members::leave);
    }

    private synchronized void retireFormerLogins() {
        FormerLogins.retired(members()).forEach(members::leave);
    }

    private String description() {
        List<String> parts = new ArrayList<>();
        roles.forEach((name, role) -> parts.add("'" + name + "' " + role.words()));
        return parts.isEmpty() ? "none" : String.join(", ", parts);
    }

    @Override
    public synchronized void destroy() {
        members.all().forEach(member -> {
            member.database().resource().held().close();
            member.connections().close();
        });
    }
}
