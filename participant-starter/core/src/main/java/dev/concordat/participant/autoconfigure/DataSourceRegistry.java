package dev.concordat.participant.autoconfigure;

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
 * The DataSources of the application, from the moment that each is there, and what each of the databases behind them was
 * given: connections of phase two, a doctor, a place among those that take part. Thread-safe.
 */
final class DataSourceRegistry implements DisposableBean {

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
     * How they are taken in.
     *
     * @param poolSize connections of phase two to each database
     * @param patience longest wait for one of them
     * @param slots where branches get their slots for prepared transactions
     * @param maxSilence how long coordinators may be out of reach before no branch begins any more
     */
    record Settings(int poolSize, Duration patience, SlotGate slots, Duration maxSilence) {}

    /** How the branches of a database are finished. */
    @FunctionalInterface
    interface Parts {

        /** From connections of phase two; {@code connections} is how many the application has, as far as that is known. */
        PostgresBranchResource resource(DataSource phaseTwo, int connections);
    }

    /** One database, from one DataSource. */
    record Member(PhaseTwoDatabase connections, ParticipatingDatabase database, DatabaseChecker doctor) {

        String source() {
            return database.source();
        }
    }

    /**
     * {@code start} is given a database that takes part before anything of the application can touch it, and what ends the
     * application's work there, {@code complete} when the application's own migrations have run.
     */
    DataSourceRegistry(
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
     * It is there, and nobody has it yet. What its database must have is looked at in {@link #examine()} only: the
     * application's own migrations may still make it.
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

    @SuppressWarnings("ReferenceEquality") // A DataSource is that one alone, whatever it calls equal.
    private boolean isKnown(DataSource leaf) {
        DataSource bottom = DataSourceChain.bottom(leaf);
        return members.stream()
                .anyMatch(member -> DataSourceChain.bottom(member.connections().plain()) == bottom);
    }

    /** It will come, nobody knows when. */
    void expect(String name) {
        databases.expect(name);
    }

    /** The result is false if there is nothing that it could do. */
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

    /** Lets the start fail if a database can be reached and is unfit; those that come later are examined as they come. */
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

    /** Runs once, when its database is first reached as a primary. Until then the member waits. */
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

    /** Guards are settings of a session: behind a pooler that shares sessions a write passes them, and strangers meet them. */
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

    /** One resource for each database and role: a second way to it needs no connections of its own, and leaves. */
    private boolean settle(Member member, ConnectionMetadata introduction) {
        for (Member other : List.copyOf(members)) {
            if (other.database().equals(member.database()) || !isCopyWithSameRole(other, introduction)) {
                continue;
            }
            // What is known of the other one may be from before a restart or a failover.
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
     * The application's pools may log in as somebody else by now. What the former login has prepared, and still prepares
     * on connections that it has open, is finished as that login, as long as the server lets it in; next to it phase two
     * gets connections of the new one.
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

    /** Those whose database participates; see {@link Databases#all} for standbys. */
    List<Member> members() {
        return members.stream()
                .filter(member -> databases.participates(member.database()))
                .toList();
    }

    /** Whether branches may begin in them. */
    BranchAdmission admission() {
        return admission;
    }

    /** Whoever registers this instance tells it what the coordinators say. */
    CoordinatorContact contact() {
        return contact;
    }

    /**
     * Each database by itself, where it is worth it: one that is out of reach keeps no other from being looked at. What is not
     * prepared any more has ended, and whoever waits here for that hears of it.
     */
    void watch() {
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
