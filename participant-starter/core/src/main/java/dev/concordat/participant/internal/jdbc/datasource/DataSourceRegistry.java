package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.ConnectionMetadata;
import dev.concordat.participant.internal.jdbc.Databases;
import dev.concordat.participant.internal.jdbc.ParticipatingDatabase;
import dev.concordat.participant.internal.jdbc.PostgresBranchResource;
import dev.concordat.participant.internal.jdbc.SharedSessions;
import dev.concordat.participant.internal.jdbc.SlotGate;
import dev.concordat.participant.internal.recovery.CoordinatorContact;
import dev.concordat.participant.internal.recovery.DatabaseChecker;
import dev.concordat.participant.internal.recovery.Diagnosis;
import dev.concordat.participant.internal.recovery.UnfitDatabaseException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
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
    private final BiConsumer<ParticipatingDatabase, Runnable> start;
    private final Consumer<ParticipatingDatabase> complete;
    private final Settings settings;
    private final Map<String, DataSourceRole> roles = new LinkedHashMap<>();
    private final CoordinatorContact contact;
    private final BranchAdmission admission;
    private final PromotionWatch promotions;
    private final List<Member> members = new CopyOnWriteArrayList<>();
    private final Set<Member> waiting = new LinkedHashSet<>();
    private final Set<Member> examinedEarly = new LinkedHashSet<>();
    private volatile boolean examined;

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
        PostgresBranchResource resource(DataSource phaseTwo, int connections);
    }

    /** One database, reached through one DataSource. */
    public record Member(PhaseTwoDatabase connections, ParticipatingDatabase database, DatabaseChecker doctor) {

        public String source() {
            return database.source();
        }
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
        this.start = start;
        this.complete = complete;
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
            if (!isKnown(leaf)) {
                join(source, leaf);
            }
        });
        databases.isMade(name);
    }

    @SuppressWarnings("ReferenceEquality") // DataSources are compared by identity, regardless of their equals method.
    private boolean isKnown(DataSource leaf) {
        DataSource bottom = DataSourceChain.bottom(leaf);
        return members.stream()
                .anyMatch(member -> DataSourceChain.bottom(member.connections().plain()) == bottom);
    }

    /** Records a DataSource that will be created at an unknown later time. */
    void expect(String name) {
        databases.expect(name);
    }

    /** Adds the database behind a DataSource. Returns false if it is redundant and was removed again. */
    private boolean join(String source, DataSource leaf) {
        try {
            PhaseTwoDatabase connections = new PhaseTwoDatabase(source, leaf, settings.poolSize(), settings.patience());
            DatabaseChecker doctor = new DatabaseChecker(connections.dataSource());
            Member member = new Member(
                    connections,
                    ParticipatingDatabase.behind(
                            source,
                            connections.dataSource(),
                            connections::reconnect,
                            databases.introductions(),
                            phaseTwo -> parts.resource(phaseTwo, connections.applicationSize()),
                            transaction -> {
                                if (!examined) {
                                    examineEarly(source);
                                }
                                return contact.refusal(transaction);
                            }),
                    doctor);
            members.add(member);
            databases.add(member.database());
            meet(member);
            if (examined) {
                warnIfStandby(member);
                examine(member);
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
        for (Member member : List.copyOf(members)) {
            if (waiting.contains(member)) {
                meet(member);
            }
            examine(member);
        }
        members.forEach(this::warnIfStandby);
        LOG.info("DataSources in global transactions, dataSources={}, databases={}", description(), databases.all());
    }

    /** A branch that begins while beans are still created, as in a {@code @PostConstruct} method, needs the fence table now. */
    private synchronized void examineEarly(String source) {
        for (Member member : members) {
            if (member.source().equals(source) && !examinedEarly.contains(member)) {
                examine(member);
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
     * Initializes a database once, when it is first reached as a primary. Until then the member stays in {@link
     * #waiting}.
     */
    private void meet(Member member) {
        try {
            member.doctor().requireSupportedAtStart();
            ConnectionMetadata introduction = member.database().introduce();
            if (introduction.pooled()) {
                requireSessions(member);
            }
            if (introduction.standby()) {
                waiting.add(member);
                return;
            }
            if (settle(member, introduction)) {
                start.accept(member.database(), member.connections()::closeApplication);
            }
            waiting.remove(member);
        } catch (SQLException e) {
            if (waiting.add(member)) {
                LOG.warn(
                        "A database is unreachable, so its prepared branches"
                                + " cannot be finished yet, dataSource={}, problem={}",
                        member.source(),
                        e.toString());
            }
        } catch (UnfitDatabaseException e) {
            throw e.of(member.source());
        }
    }

    /**
     * Rejects a pooler that shares server sessions. The write guards are session settings, so behind such a pooler
     * writes would bypass them and other clients would be subject to them.
     */
    private static void requireSessions(Member member) {
        try {
            if (SharedSessions.areGivenBy(member.connections().dataSource())) {
                throw new UnfitDatabaseException(List.of(new Diagnosis(
                        "a pooler (such as PgBouncer in transaction mode) assigns a different server session to each"
                                + " transaction, but the protection against auto-commit writes is a session setting",
                        "Use session pooling for this service (pool_mode=session in PgBouncer, for"
                                + " the database or the user), or connect to PostgreSQL directly.")));
            }
        } catch (SQLException e) {
            LOG.warn(
                    "The database is behind a pooler, which must be in session mode."
                            + " Could not verify its mode, dataSource={}, problem={}",
                    member.source(),
                    e.toString());
        }
    }

    private void examine(Member member) {
        if (waiting.contains(member) || !members.contains(member)) {
            return;
        }
        try {
            complete.accept(member.database());
            member.doctor().examineAtStart();
            ReplicationCheck.run(member.source(), member.connections().dataSource());
        } catch (UnfitDatabaseException e) {
            throw e.of(member.source());
        }
    }

    /**
     * Keeps one resource per database and role: a second DataSource for the same pair needs no phase-two connections of
     * its own. Returns false if this member was removed as a duplicate.
     */
    private boolean settle(Member member, ConnectionMetadata introduction) {
        for (Member other : List.copyOf(members)) {
            if (other.database().equals(member.database()) || !isCopyWithSameRole(other, introduction)) {
                continue;
            }
            // The other member's metadata may predate a restart or a failover.
            boolean running = other.database().refresh() && !other.database().isStandby();
            boolean same = running
                    && other.database()
                            .introduction()
                            .filter(its -> its.database().equals(introduction.database()))
                            .isPresent();
            if (other.connections().isOrphan() && (same || !running)) {
                leave(other);
            } else if (same) {
                leave(member);
                return false;
            }
        }
        return true;
    }

    private static boolean isCopyWithSameRole(Member other, ConnectionMetadata introduction) {
        return other.database()
                .introduction()
                .filter(its -> its.database().sharesOriginWith(introduction.database()))
                .filter(its -> its.role().equals(introduction.role()))
                .isPresent();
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

    private void leave(Member superfluous) {
        members.remove(superfluous);
        waiting.remove(superfluous);
        databases.remove(superfluous.database());
        superfluous.connections().close();
    }

    /** Returns the members whose database participates; see {@link Databases#all} for standbys. */
    public List<Member> members() {
        return members.stream()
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
        promotions.poll(members.stream()
                .map(Member::database)
                .filter(ParticipatingDatabase::isStandby)
                .toList());
        examineThoseThatWaited();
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
        List.copyOf(waiting).stream()
                .filter(member ->
                        member.database().isStandby() && member.connections().isOrphan())
                .forEach(this::leave);
    }

    private synchronized void retireFormerLogins() {
        FormerLogins.retired(members()).forEach(this::leave);
    }

    private synchronized void examineThoseThatWaited() {
        for (Member member : List.copyOf(waiting)) {
            if (member.database().isStandby() || !members.contains(member)) {
                continue;
            }
            try {
                meet(member);
                examine(member);
            } catch (UnfitDatabaseException e) {
                LOG.error(
                        "A database is reachable again but cannot participate in global transactions, problem={}",
                        e.getMessage());
            }
        }
    }

    private String description() {
        List<String> parts = new ArrayList<>();
        roles.forEach((name, role) -> parts.add("'" + name + "' " + role.words()));
        return parts.isEmpty() ? "none" : String.join(", ", parts);
    }

    @Override
    public synchronized void destroy() {
        members.forEach(member -> {
            member.database().resource().held().close();
            member.connections().close();
        });
    }
}
